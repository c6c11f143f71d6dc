# Written by scripts/update-chart-types.
ack.level: {"type": "choice", "of": ["majority", "all", "applied"]}
apply.groups: {"type": "boolean"}
base_dir: {"type": "text", "unsettable": true}
base_host: {"type": "text"}
base_port: {"type": "integer", "min": 1, "max": 65535, "unsettable": true}
cert.check_foreign_keys: {"type": "boolean"}
cert.length_check: {"type": "integer", "min": 0, "max": 2147483647, "unsettable": true}
cert.log_conflicts: {"type": "boolean"}
cert.max_length: {"type": "integer", "min": 1, "max": 2147483647, "unsettable": true}
cert.optimistic_pa: {"type": "boolean"}
cluster.bootstrap_expect: {"type": "integer", "min": 0, "max": 32}
cluster.fence: {"type": "text"}
cluster.forget: {"type": "text"}
cluster.format: {"type": "integer", "min": 10, "max": 11}
cluster.guarantees: {"type": "choice", "of": ["full", "galera"]}
cluster.managed: {"type": "boolean"}
cluster.other_engines: {"type": "choice", "of": ["convert", "refuse", "keep"]}
cluster.raise_format: {"type": "integer", "min": 10, "max": 11}
cluster.remove: {"type": "text"}
cluster.role: {"type": "text"}
cluster.site: {"type": "text"}
cluster.take_over: {"type": "text"}
cluster.transparent: {"type": "boolean"}
cluster.turn: {"type": "text"}
cluster.wait_arbitrator: {"type": "boolean"}
cluster.writer: {"type": "text"}
commit.batching: {"type": "boolean"}
commit.early: {"type": "boolean"}
ddl.build_ahead: {"type": "boolean"}
ddl.build_min_size: {"type": "integer", "min": 0}
ddl.cancel: {"type": "integer", "min": 1}
ddl.dismiss: {"type": "integer", "min": 1}
ddl.unsafe: {"type": "choice", "of": ["refuse", "report"]}
debug: {"type": "boolean"}
evs.auto_evict: {"type": "integer", "min": 0, "max": 2147483647, "unsettable": true}
evs.causal_keepalive_period: {"type": "any"}
evs.debug_log_mask: {"type": "any"}
evs.delay_margin: {"type": "period"}
evs.delayed_keep_period: {"type": "period"}
evs.evict: {"type": "any"}
evs.inactive_check_period: {"type": "period", "min": 0.001, "unsettable": true}
evs.inactive_timeout: {"type": "period", "min": 0.001}
evs.info_log_mask: {"type": "any"}
evs.install_timeout: {"type": "period", "min": 0.001}
evs.join_retrans_period: {"type": "period", "min": 0.001}
evs.keepalive_period: {"type": "period", "min": 0.001}
evs.max_install_timeouts: {"type": "integer", "min": 0, "max": 2147483647}
evs.send_window: {"type": "integer", "min": 1, "max": 2147483647}
evs.stats_report_period: {"type": "period", "min": 0.001}
evs.suspect_timeout: {"type": "period", "min": 0.001}
evs.use_aggregate: {"type": "boolean"}
evs.user_send_window: {"type": "integer", "min": 1, "max": 2147483647}
evs.version: {"type": "integer", "min": 0, "max": 1}
evs.view_forget_timeout: {"type": "period", "min": 0.001}
fc.backlog_limit: {"type": "integer", "min": 0, "max": 2147483647}
fc.time_limit: {"type": "period", "min": 0, "max": 3600}
gcache.debug: {"type": "integer"}
gcache.dir: {"type": "text"}
gcache.keep_pages_size: {"type": "integer", "min": 0, "unsettable": true}
gcache.keep_plaintext_size: {"type": "integer", "min": 0}
gcache.mem_size: {"type": "integer", "min": 0, "unsettable": true}
gcache.name: {"type": "text"}
gcache.page_size: {"type": "integer", "min": 0, "unsettable": true}
gcache.recover: {"type": "boolean"}
gcache.size: {"type": "integer", "min": 0}
gcomm.thread_prio: {"type": "text"}
gcs.check_appl_proto: {"type": "boolean"}
gcs.fc_debug: {"type": "integer", "min": 0}
gcs.fc_factor: {"type": "number", "min": 0, "max": 1, "unsettable": true}
gcs.fc_limit: {"type": "integer", "min": 0}
gcs.fc_master_slave: {"type": "boolean"}
gcs.fc_single_primary: {"type": "boolean"}
gcs.max_packet_size: {"type": "integer", "min": 0}
gcs.max_throttle: {"type": "any"}
gcs.recv_q_hard_limit: {"type": "integer", "min": 0, "unsettable": true}
gcs.recv_q_soft_limit: {"type": "any"}
gcs.stateless: {"type": "boolean"}
gcs.sync_donor: {"type": "boolean"}
gcs.vote_policy: {"type": "integer", "min": 0, "unsettable": true}
gmcast.group: {"type": "text"}
gmcast.isolate: {"type": "any"}
gmcast.listen_addr: {"type": "text"}
gmcast.mcast_addr: {"type": "text"}
gmcast.mcast_port: {"type": "any"}
gmcast.mcast_ttl: {"type": "integer", "min": 1, "max": 255}
gmcast.mira: {"type": "integer", "min": 0, "max": 2147483647, "unsettable": true}
gmcast.peer_addr: {"type": "any"}
gmcast.peer_timeout: {"type": "period", "min": 0.001, "unsettable": true}
gmcast.segment: {"type": "integer", "min": 0, "max": 255}
gmcast.time_wait: {"type": "period"}
gmcast.version: {"type": "integer", "min": 0, "max": 127}
ist.keep_keys: {"type": "any"}
ist.recv_addr: {"type": "any"}
ist.recv_bind: {"type": "text"}
job.status: {"type": "text"}
log.discard: {"type": "text"}
log.disk_share: {"type": "integer", "min": 0, "max": 90}
log.encrypt: {"type": "boolean"}
log.key_file: {"type": "text"}
log.key_reload: {"type": "boolean"}
log.retention: {"type": "period", "min": 0, "max": 315360000}
log.sync: {"type": "choice", "of": ["majority", "none"]}
node.moved_to: {"type": "text"}
node.role: {"type": "choice", "of": ["voter", "replica"]}
node.site: {"type": "text"}
pc.announce_timeout: {"type": "period"}
pc.bootstrap: {"type": "any"}
pc.checksum: {"type": "boolean"}
pc.ignore_quorum: {"type": "boolean"}
pc.ignore_sb: {"type": "boolean"}
pc.linger: {"type": "period"}
pc.npvo: {"type": "boolean"}
pc.recovery: {"type": "boolean"}
pc.tiebreaker_wait: {"type": "period", "min": 0, "max": 86400}
pc.version: {"type": "any"}
pc.wait_prim: {"type": "boolean"}
pc.wait_prim_timeout: {"type": "period"}
pc.weight: {"type": "integer", "min": 0, "max": 255}
protonet.backend: {"type": "choice", "of": ["asio"]}
protonet.version: {"type": "integer", "min": 0, "max": 0.5, "unsettable": true}
read.mode: {"type": "choice", "of": ["auto", "quorum", "lease"]}
recovery.vote_upto: {"type": "integer", "min": 0}
redo.hook: {"type": "boolean"}
rejoin.apply_rate: {"type": "integer", "min": 1}
rejoin.copy_rate: {"type": "integer", "min": 0}
rejoin.method: {"type": "choice", "of": ["auto", "ist", "sst"]}
repl.causal_read_timeout: {"type": "period", "unsettable": true}
repl.commit_order: {"type": "integer", "min": 0, "max": 3}
repl.key_format: {"type": "any"}
repl.max_ws_size: {"type": "integer", "min": 0, "max": 2147483647, "unsettable": true}
repl.proto_max: {"type": "any"}
server.patches: {"type": "choice", "of": ["auto", "yes", "no"]}
socket.checksum: {"type": "any"}
socket.compression: {"type": "boolean"}
socket.dynamic: {"type": "boolean"}
socket.non_blocking: {"type": "any"}
socket.recv_buf_size: {"type": "any"}
socket.send_buf_size: {"type": "any"}
socket.ssl: {"type": "boolean"}
socket.ssl_ca: {"type": "text"}
socket.ssl_cert: {"type": "text"}
socket.ssl_cipher: {"type": "text"}
socket.ssl_compression: {"type": "any"}
socket.ssl_key: {"type": "text"}
socket.ssl_password_file: {"type": "text"}
socket.ssl_reload: {"type": "any"}
socket.transition: {"type": "boolean"}
sst.timeout: {"type": "period", "min": 1}
sst.transport: {"type": "choice", "of": ["auto", "group", "script"]}
writer.disabled_file: {"type": "text"}
writer.stall_timeout: {"type": "period", "min": 1, "max": 86400}
