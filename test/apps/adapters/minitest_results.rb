# Appends the outcome of each Minitest test to APPS_RESULTS.
require "minitest"

Minitest::CompositeReporter.prepend(Module.new do
  def record(result)
    outcome = result.skipped? ? "skip" : result.passed? ? "pass" : "fail"
    name = result.name.sub(/\Atest_\d{4}_/, "") # the position of a spec in its file
    File.write(ENV.fetch("APPS_RESULTS"), "#{outcome}\t#{"#{result.klass}: #{name}".split.join(" ")}\n", mode: "a")
    super
  end
end)
