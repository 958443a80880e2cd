# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""What Python 3.10 lacks."""

import sys
from typing import TYPE_CHECKING, Any, NoReturn

__all__ = ["Never", "Self"]

if sys.version_info >= (3, 11):
    from typing import Never, Self
elif TYPE_CHECKING:  # checkers know this module even where it is not installed
    from typing_extensions import Never, Self
else:
    Never, Self = NoReturn, Any
