/* The commands of lockstepctl, in the order of the help, which groups them by job. */
#include "plugin/ctl/cli/command.h"

/* Each is defined in cmd, and nothing else refers to it. */
extern const struct ls_ctl_command ls_ctl_admin_login_command, ls_ctl_adopt_command,
    ls_ctl_alter_command, ls_ctl_archive_command, ls_ctl_backup_command, ls_ctl_backup_list_command,
    ls_ctl_backup_prune_command, ls_ctl_backup_run_command, ls_ctl_backup_setup_command,
    ls_ctl_backup_test_command, ls_ctl_conflicts_command, ls_ctl_diagnose_command,
    ls_ctl_discarded_command, ls_ctl_discarded_dismiss_command, ls_ctl_discarded_put_back_command,
    ls_ctl_doctor_command, ls_ctl_drain_command, ls_ctl_follow_command, ls_ctl_haproxy_command,
    ls_ctl_init_command, ls_ctl_invite_command, ls_ctl_join_command, ls_ctl_log_command,
    ls_ctl_log_export_command, ls_ctl_log_show_command, ls_ctl_migrate_check_command,
    ls_ctl_migrate_fence_command, ls_ctl_migrate_health_command, ls_ctl_migrate_switch_command,
    ls_ctl_migrate_unfence_command, ls_ctl_migrate_verify_command, ls_ctl_move_command,
    ls_ctl_page_command, ls_ctl_position_command, ls_ctl_recover_command,
    ls_ctl_recovery_position_command, ls_ctl_remove_command, ls_ctl_repair_command,
    ls_ctl_restart_command, ls_ctl_restore_command, ls_ctl_role_command, ls_ctl_scrub_command,
    ls_ctl_set_command, ls_ctl_standalone_command, ls_ctl_status_command, ls_ctl_switchover_command,
    ls_ctl_test_server_command, ls_ctl_tls_init_command, ls_ctl_tls_issue_command,
    ls_ctl_tls_renew_command, ls_ctl_tls_replace_ca_command, ls_ctl_tls_status_command,
    ls_ctl_undo_command, ls_ctl_undrain_command, ls_ctl_upgrade_format_command,
    ls_ctl_verify_command, ls_ctl_wait_command;

/* clang-format off */
const struct ls_ctl_command *const ls_ctl_commands[] = {
    &ls_ctl_init_command,
    &ls_ctl_invite_command,
    &ls_ctl_join_command,
    &ls_ctl_haproxy_command,
    &ls_ctl_admin_login_command,
    &ls_ctl_test_server_command,

    &ls_ctl_status_command,
    &ls_ctl_page_command,
    &ls_ctl_diagnose_command,
    &ls_ctl_conflicts_command,
    &ls_ctl_doctor_command,
    &ls_ctl_wait_command,

    &ls_ctl_set_command,
    &ls_ctl_alter_command,
    &ls_ctl_switchover_command,
    &ls_ctl_restart_command,
    &ls_ctl_drain_command,
    &ls_ctl_undrain_command,
    &ls_ctl_upgrade_format_command,

    &ls_ctl_remove_command,
    &ls_ctl_role_command,
    &ls_ctl_move_command,
    &ls_ctl_standalone_command,

    &ls_ctl_position_command,
    &ls_ctl_recover_command,
    &ls_ctl_follow_command,
    &ls_ctl_recovery_position_command,
    &ls_ctl_discarded_command,
    &ls_ctl_discarded_put_back_command,
    &ls_ctl_discarded_dismiss_command,

    &ls_ctl_verify_command,
    &ls_ctl_scrub_command,
    &ls_ctl_repair_command,

    &ls_ctl_log_command,
    &ls_ctl_log_show_command,
    &ls_ctl_log_export_command,
    &ls_ctl_undo_command,

    &ls_ctl_backup_command,
    &ls_ctl_backup_setup_command,
    &ls_ctl_backup_run_command,
    &ls_ctl_backup_list_command,
    &ls_ctl_backup_test_command,
    &ls_ctl_backup_prune_command,
    &ls_ctl_archive_command,
    &ls_ctl_restore_command,

    &ls_ctl_tls_init_command,
    &ls_ctl_tls_issue_command,
    &ls_ctl_tls_renew_command,
    &ls_ctl_tls_replace_ca_command,
    &ls_ctl_tls_status_command,

    &ls_ctl_migrate_check_command,
    &ls_ctl_migrate_fence_command,
    &ls_ctl_migrate_unfence_command,
    &ls_ctl_migrate_switch_command,
    &ls_ctl_migrate_health_command,
    &ls_ctl_migrate_verify_command,
    &ls_ctl_adopt_command,
    NULL,
};

const struct ls_ctl_command_group ls_ctl_command_groups[] = {
    {"Set up a cluster", &ls_ctl_init_command},
    {"See its state", &ls_ctl_status_command},
    {"Maintain it", &ls_ctl_set_command},
    {"Change its members", &ls_ctl_remove_command},
    {"Recover from an outage", &ls_ctl_position_command},
    {"Compare and repair its data", &ls_ctl_verify_command},
    {"Find and undo a mistake", &ls_ctl_log_command},
    {"Back up and restore", &ls_ctl_backup_command},
    {"Manage certificates", &ls_ctl_tls_init_command},
    {"Move in from a single server or Galera", &ls_ctl_migrate_check_command},
    {0},
};
/* clang-format on */
