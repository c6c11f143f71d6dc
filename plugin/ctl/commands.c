/* The commands of lockstepctl, in the order of the help. */
#include "plugin/ctl/admin/admin_login.h"
#include "plugin/ctl/alter/alter.h"
#include "plugin/ctl/backup/archive.h"
#include "plugin/ctl/backup/backup.h"
#include "plugin/ctl/backup/enable.h"
#include "plugin/ctl/backup/inventory.h"
#include "plugin/ctl/backup/restore.h"
#include "plugin/ctl/backup/routine.h"
#include "plugin/ctl/backup/trial.h"
#include "plugin/ctl/doctor/doctor.h"
#include "plugin/ctl/frame/command.h"
#include "plugin/ctl/history/export.h"
#include "plugin/ctl/history/list.h"
#include "plugin/ctl/lab/test_server.h"
#include "plugin/ctl/migrate/check.h"
#include "plugin/ctl/migrate/fence.h"
#include "plugin/ctl/migrate/switch.h"
#include "plugin/ctl/migrate/verify.h"
#include "plugin/ctl/recover/position.h"
#include "plugin/ctl/recover/recover.h"
#include "plugin/ctl/recover/reported.h"
#include "plugin/ctl/repair/repair.h"
#include "plugin/ctl/restart/drain.h"
#include "plugin/ctl/restart/remove.h"
#include "plugin/ctl/restart/restart.h"
#include "plugin/ctl/restart/role.h"
#include "plugin/ctl/restart/set.h"
#include "plugin/ctl/restart/switchover.h"
#include "plugin/ctl/restart/upgrade_format.h"
#include "plugin/ctl/restart/wait.h"
#include "plugin/ctl/scrub/scrub.h"
#include "plugin/ctl/setup/adopt.h"
#include "plugin/ctl/setup/init.h"
#include "plugin/ctl/setup/invite.h"
#include "plugin/ctl/setup/join.h"
#include "plugin/ctl/setup/move.h"
#include "plugin/ctl/setup/renew.h"
#include "plugin/ctl/setup/replace_ca.h"
#include "plugin/ctl/standalone/standalone.h"
#include "plugin/ctl/status/conflicts.h"
#include "plugin/ctl/status/status.h"
#include "plugin/ctl/tls/issue.h"
#include "plugin/ctl/tls/status.h"
#include "plugin/ctl/undo/undo.h"
#include "plugin/ctl/verify/verify.h"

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
