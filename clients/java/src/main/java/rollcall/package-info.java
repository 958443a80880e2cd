// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

/**
 * Elects leaders, takes locks, divides shards among workers and finds services, through rollcall
 * agents of version 0.4.0 or later. Begin with {@link rollcall.Client}.
 */
package rollcall;
