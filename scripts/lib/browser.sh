# Headless Chromium, driven through ChromeDriver's HTTP interface. It runs in a node's network namespace, so it can
# reach nothing but the cluster.
#
# browser_start I              in the namespace of node I (space.sh); work_end ends it
# browser_open URL
# browser_eval EXPRESSION [ARG...]   prints the value of that JavaScript, which may read arguments[]; browser_true tests it
# browser_text SELECTOR        the visible text of the first such element
# browser_screen WIDTH HEIGHT light|dark [PIXEL_RATIO]
# browser_press KEY...         Tab, Left, Right or Escape
# browser_errors               the console's warnings and errors since the last call
# browser_screenshot FILE      the whole page, as PNG
#
# Settings: CHROMIUM (the program; the one in PATH).

LS_BROWSER_SPACE=
LS_BROWSER_URL=http://127.0.0.1:9515

# webdriver PATH [JSON]: prints the answer's value as JSON.
webdriver() {
    local answer
    answer=$(in_space "$LS_BROWSER_SPACE" curl --silent --noproxy '*' --max-time 90 --fail-with-body ${2:+--json "$2"} \
        "$LS_BROWSER_URL$1") || { warn "ChromeDriver: $1: ${answer:0:300}" && return 1; }
    jq --compact-output .value <<<"$answer"
}

devtools() { webdriver /goog/cdp/execute "{\"cmd\": \"$1\", \"params\": $2}"; }

browser_start() {
    local flags=(--headless --disable-gpu --disable-quic --no-first-run --disable-background-networking --no-proxy-server
        --disable-component-update --disable-sync --disable-dev-shm-usage --hide-scrollbars "--user-data-dir=$LS_WORK/browser/profile")
    local session
    need "${CHROMIUM:=chromium}" chromedriver jq curl
    [ "$(id -u)" != 0 ] || flags+=(--no-sandbox) # as root, Chromium does not start otherwise
    LS_BROWSER_SPACE=$1
    mkdir "$LS_WORK/browser" || return 1
    (HOME=$LS_WORK/browser TMPDIR=$LS_WORK/browser into_space "$1" setsid chromedriver --port=9515 9>&- >"$LS_WORK/browser/log" 2>&1) &
    # shellcheck disable=SC2034,SC2154 # server.sh declares and reads it
    LS_PID[browser]=$!
    disown $!
    wait_until 30 webdriver /status >/dev/null 2>&1 || return 1
    session=$(webdriver /session "$(printf '%s\n' "${flags[@]}" | jq --null-input --raw-input --arg binary "$(command -v "$CHROMIUM")" \
        '{capabilities: {alwaysMatch: {"goog:chromeOptions": {$binary, args: [inputs]}, "goog:loggingPrefs": {browser: "WARNING"}}}}')") || return 1
    LS_BROWSER_URL+=/session/$(jq --raw-output .sessionId <<<"$session")
}

browser_open() { webdriver /url "$(jq --null-input --arg url "$1" '{$url}')" >/dev/null; }

browser_eval() {
    webdriver /execute/sync "$(jq --null-input --arg script "return $1" '{$script, args: $ARGS.positional}' --args "${@:2}")" |
        jq --raw-output .
}
browser_true() { [ "$(browser_eval "$@")" = true ]; }
browser_text() { browser_eval 'document.querySelector(arguments[0])?.innerText.replace(/\s+/g, " ").trim() ?? ""' "$1"; }

browser_screen() {
    devtools Emulation.setDeviceMetricsOverride \
        "{\"width\": $1, \"height\": $2, \"deviceScaleFactor\": ${4:-1}, \"mobile\": $([ "$1" -lt 600 ] && echo true || echo false)}" >/dev/null &&
        devtools Emulation.setEmulatedMedia "{\"features\": [{\"name\": \"prefers-color-scheme\", \"value\": \"$3\"}]}" >/dev/null
}

browser_press() {
    local key
    local -A codes=([Tab]='\ue004' [Escape]='\ue00c' [Home]='\ue011' [Left]='\ue012' [Right]='\ue014')
    for key; do
        webdriver /actions "{\"actions\": [{\"type\": \"key\", \"id\": \"keyboard\", \"actions\": [
            {\"type\": \"keyDown\", \"value\": \"${codes[$key]}\"}, {\"type\": \"keyUp\", \"value\": \"${codes[$key]}\"}]}]}" >/dev/null || return 1
    done
}

browser_errors() { webdriver /se/log '{"type": "browser"}' | jq --raw-output '.[].message'; }

browser_screenshot() {
    local clip
    clip=$(browser_eval 'JSON.stringify({x: 0, y: 0, width: innerWidth, height: document.body.scrollHeight, scale: 1})')
    devtools Page.captureScreenshot "{\"captureBeyondViewport\": true, \"clip\": $clip}" | jq --raw-output .data | base64 -d >"$1"
    [ -s "$1" ]
}
