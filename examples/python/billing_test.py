# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
import pytest

import rollcall


def bill(cluster, customer):
    """The code under test. It skips a customer that another process is billing."""
    try:
        with cluster.lock(f"customers/{customer}", timeout=0):
            return "billed"
    except rollcall.Held:  # an outage raises a plain Timeout, and must not skip the customer
        return "skipped"


@pytest.fixture
def cluster():
    with rollcall.Agent(bind="127.0.0.1:0", is_introducer=True, begin_after=0) as agent:
        agent.wait_until_ready()
        yield agent


def test_a_customer_is_billed_by_one_process_at_a_time(cluster):
    with cluster.lock("customers/7"):
        assert bill(cluster, 7) == "skipped"
    assert bill(cluster, 7) == "billed"
