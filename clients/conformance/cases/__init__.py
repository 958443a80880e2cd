# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Each module registers the cases of one topic. They run in this order."""
from . import rule1, rule2, rule3, rule4, rule5, bell, errors, clusters, limits, close  # noqa: F401
from . import meta, real, discovery, random_faults  # noqa: F401
