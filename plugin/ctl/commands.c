/* The commands of lockstepctl, in the order of the help. */
#include "plugin/ctl/cli/command.h"
#include "plugin/ctl/cmd/admin_login.h"
#include "plugin/ctl/cmd/adopt/adopt.h"
#include "plugin/ctl/cmd/alter/alter.h"
#include "plugin/ctl/cmd/archive/archive.h"
#include "plugin/ctl/cmd/backup/backup.h"
#include "plugin/ctl/cmd/backup/list.h"
#include "plugin/ctl/cmd/backup/prune.h"
#include "plugin/ctl/cmd/backup/run.h"
#include "plugin/ctl/cmd/backup/setup.h"
#include "plugin/ctl/cmd/backup/test.h"
#include "plugin/ctl/cmd/conflicts.h"
#include "plugin/ctl/cmd/doctor/doctor.h"
#include "plugin/ctl/cmd/drain.h"
#include "plugin/ctl/cmd/init/init.h"
#include "plugin/ctl/cmd/invite/invite.h"
#include "plugin/ctl/cmd/join/join.h"
#include "plugin/ctl/cmd/log/export.h"
#include "plugin/ctl/cmd/log/list.h"
#include "plugin/ctl/cmd/migrate/check.h"
#include "plugin/ctl/cmd/migrate/fence.h"
#include "plugin/ctl/cmd/migrate/switch.h"
#include "plugin/ctl/cmd/migrate/verify.h"
#include "plugin/ctl/cmd/move.h"
#include "plugin/ctl/cmd/position.h"
#include "plugin/ctl/cmd/recover/recover.h"
#include "plugin/ctl/cmd/recovery_position.h"
#include "plugin/ctl/cmd/remove/remove.h"
#include "plugin/ctl/cmd/repair/repair.h"
#include "plugin/ctl/cmd/restart.h"
#include "plugin/ctl/cmd/restore/restore.h"
#include "plugin/ctl/cmd/role.h"
#include "plugin/ctl/cmd/scrub/scrub.h"
#include "plugin/ctl/cmd/set.h"
#include "plugin/ctl/cmd/standalone/standalone.h"
#include "plugin/ctl/cmd/status/status.h"
#include "plugin/ctl/cmd/switchover/switchover.h"
#include "plugin/ctl/cmd/test_server/test_server.h"
#include "plugin/ctl/cmd/tls/issue.h"
#include "plugin/ctl/cmd/tls/renew.h"
#include "plugin/ctl/cmd/tls/replace_ca.h"
#include "plugin/ctl/cmd/tls/status.h"
#include "plugin/ctl/cmd/undo/undo.h"
#include "plugin/ctl/cmd/upgrade_format.h"
#include "plugin/ctl/cmd/verify.h"
#include "plugin/ctl/cmd/wait.h"

/* clang-format off */
const struct ls_ctl_command *const ls_ctl_commands[] = {
    &ls_ctl_init_command,
    &ls_ctl_invite_command,
    &ls_ctl_join_command,
    &ls_ctl_move_command,
    &ls_ctl_adopt_command,
    &ls_ctl_status_command,
    &ls_ctl_conflicts_command,
    &ls_ctl_switchover_command,
    &ls_ctl_restart_command,
    &ls_ctl_drain_command,
    &ls_ctl_undrain_command,
    &ls_ctl_wait_command,
    &ls_ctl_remove_command,
    &ls_ctl_role_command,
    &ls_ctl_standalone_command,
    &ls_ctl_set_command,
    &ls_ctl_upgrade_format_command,
    &ls_ctl_position_command,
    &ls_ctl_recover_command,
    &ls_ctl_recovery_position_command,
    &ls_ctl_doctor_command,
    &ls_ctl_test_server_command,
    &ls_ctl_verify_command,
    &ls_ctl_scrub_command,
    &ls_ctl_repair_command,
    &ls_ctl_admin_login_command,
    &ls_ctl_tls_init_command,
    &ls_ctl_tls_issue_command,
    &ls_ctl_tls_renew_command,
    &ls_ctl_tls_replace_ca_command,
    &ls_ctl_tls_status_command,
    &ls_ctl_alter_command,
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
    &ls_ctl_migrate_check_command,
    &ls_ctl_migrate_fence_command,
    &ls_ctl_migrate_unfence_command,
    &ls_ctl_migrate_switch_command,
    &ls_ctl_migrate_verify_command,
    NULL,
};
/* clang-format on */
