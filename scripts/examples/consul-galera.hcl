# Consul service definitions for the agent on each Lockstep node. Copy this file into the agent's configuration
# directory (/etc/consul.d), the same on all nodes, and run `consul reload`.
#
#   galera.service.consul          every node that is up
#   galera-writer.service.consul   the one node that should take writes

services {
  name = "galera"
  port = 3306

  # With "/?donor=429", a donor is in the state "warning", and stays in DNS unless dns_config has only_passing.
  check {
    name     = "Lockstep node is up"
    http     = "http://127.0.0.1:9200/"
    interval = "1s"
    timeout  = "3s"
  }
}

services {
  name = "galera-writer"
  port = 3306

  check {
    name     = "Lockstep node is the writer"
    http     = "http://127.0.0.1:9200/writer"
    interval = "1s"
    timeout  = "3s"
  }
}
