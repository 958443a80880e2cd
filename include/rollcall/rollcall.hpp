// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "rollcall/language.hpp"
#ifdef ROLLCALL_HAS_CXX23

/// Everything that a program needs to be a member of a cluster.
#include "rollcall/agent.hpp"
#include "rollcall/candidate.hpp"
#include "rollcall/client.hpp"
#include "rollcall/coordinates.hpp"
#include "rollcall/duration_histogram.hpp"
#include "rollcall/error.hpp"
#include "rollcall/event.hpp"
#include "rollcall/faults.hpp"
#include "rollcall/group_membership.hpp"
#include "rollcall/groups.hpp"
#include "rollcall/keys.hpp"
#include "rollcall/lock.hpp"
#include "rollcall/lookup.hpp"
#include "rollcall/member.hpp"
#include "rollcall/options.hpp"
#include "rollcall/query.hpp"
#include "rollcall/service.hpp"
#include "rollcall/serving.hpp"
#include "rollcall/settings.hpp"
#include "rollcall/shards.hpp"
#include "rollcall/steadiness.hpp"
#include "rollcall/user_event.hpp"

#endif
