// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "system/terminal/commands.hpp"

/// The command families of `rollcall`, a file each.
namespace rollcall::cli {

void add_member_commands(CLI::App& program,
                         terminal::Invocation& invocation);  // members self suspects
void add_status_commands(CLI::App& program, terminal::Invocation& invocation);  // status protocol
void add_health_command(CLI::App& program, terminal::Invocation& invocation);   // health
void add_query_command(CLI::App& program, terminal::Invocation& invocation);
void add_log_commands(CLI::App& program, terminal::Invocation& invocation);       // logs
void add_event_commands(CLI::App& program, terminal::Invocation& invocation);     // events
void add_monitor_command(CLI::App& program, terminal::Invocation& invocation);    // monitor
void add_view_commands(CLI::App& program, terminal::Invocation& invocation);      // views leader
void add_bootstrap_command(CLI::App& program, terminal::Invocation& invocation);  // bootstrap
void add_voters_command(CLI::App& program, terminal::Invocation& invocation);     // voters
void add_rescue_commands(CLI::App& program,
                         terminal::Invocation& invocation);  // backup restore recover
void add_group_commands(CLI::App& program, terminal::Invocation& invocation);  // groups group
void add_join_commands(CLI::App& program,
                       terminal::Invocation& invocation);  // join leave force-leave
void add_config_commands(CLI::App& program, terminal::Invocation& invocation);  // config
void add_switch_command(CLI::App& program, terminal::Invocation& invocation);   // switch
void add_key_commands(CLI::App& program, terminal::Invocation& invocation);     // keygen token
void add_keys_command(CLI::App& program, terminal::Invocation& invocation);     // keys
void add_drain_commands(CLI::App& family, terminal::Invocation& invocation);
void add_tags_command(CLI::App& program, terminal::Invocation& invocation);
void add_service_commands(CLI::App& program, terminal::Invocation& invocation);  // services service
void add_identity_command(CLI::App& program, terminal::Invocation& invocation);  // identity
void add_init_command(CLI::App& program, terminal::Invocation& invocation);      // init
void add_report_command(CLI::App& program, terminal::Invocation& invocation);    // report
void add_doctor_command(CLI::App& program, terminal::Invocation& invocation);    // doctor
void add_cluster_commands(CLI::App& program, terminal::Invocation& invocation);  // cluster

}  // namespace rollcall::cli
