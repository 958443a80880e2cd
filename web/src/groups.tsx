// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
import type { GroupList } from './api';
import { plural } from './format';
import { Doubt, doubtAbout } from './freshness';
import { FilterFields, filtersOf, type Filters } from './group_filters';
import { GroupName } from './group_name';
import { faultsFirst, GroupRows, isEmpty } from './group_row';
import { Limits } from './limits';
import { Losses } from './losses';
import type { Model } from './model';
import { More, usePaging } from './paging';
import { Panel, useAnswer, Waiting } from './parts';
import { withQuery } from './route';

const emptyGroupsMax = 10;

export function Groups({ model, query }: { model: Model; query: URLSearchParams }) {
  const name = query.get('group');
  const list = name ? (
    <Panel title="Groups" aside={<a href="#groups">Show all groups</a>}>
      <OneGroup name={name} />
    </Panel>
  ) : (
    <Panel title="Groups" aside="locks, leaders, semaphores and shards, problems first">
      <FilterFields model={model} query={query} />
      <Matches model={model} filters={filtersOf(query)} />
    </Panel>
  );
  return (
    <div class="columns groups-page">
      <div class="column">{list}</div>
      <div class="column">
        <Losses status={model.status!} />
        <Limits limits={model.status!.agreement?.limits} />
      </div>
    </div>
  );
}

function OneGroup({ name }: { name: string }) {
  // A name sorts before all others that start with it.
  const polled = useAnswer<GroupList>(
    withQuery('/v1/groups', { prefix: name, order: 'name', limit: 1 }),
  );
  const doubt = doubtAbout(polled);
  const lines = polled.answer?.groups.filter((line) => line.group === name);
  return (
    <>
      <Doubt text={doubt} />
      {!lines && !doubt && <Waiting />}
      {lines && <GroupRows lines={lines} agent="" startOpen />}
      {lines?.length === 0 && !doubt && (
        <p class="empty">
          There is no group{' '}
          <b class="name">
            <GroupName name={name} />
          </b>{' '}
          that you may read.
        </p>
      )}
    </>
  );
}

function Matches({ model, filters }: { model: Model; filters: Filters }) {
  const subject = withQuery('', filters);
  const paging = usePaging(subject);
  const polled = useAnswer<GroupList>(
    withQuery('/v1/groups', { ...filters, order: 'problems', limit: paging.limit }),
    subject,
  );
  const doubt = doubtAbout(polled);
  if (!polled.answer) return doubt ? <Doubt text={doubt} /> : <Waiting />;
  const { groups, total, unknown_leases = 0 } = polled.answer;
  // Empty groups come last, so after the first one, all that are not listed are empty too.
  const inUse = groups.filter((line) => !isEmpty(line));
  const empty = inUse.length < groups.length ? total - inUse.length : 0;
  const hidesEmpty = empty > emptyGroupsMax && !filters.search;
  const lines = faultsFirst(hidesEmpty ? inUse : groups);
  return (
    <>
      <Doubt text={doubt} />
      {unknown_leases > 0 && (
        <Doubt
          text={`This list may be incomplete: the agent of ${plural(unknown_leases, 'lease')} is not known.`}
        />
      )}
      {total > 0 && (
        <p class="soft group-total" role="status">
          {plural(hidesEmpty ? inUse.length : total, 'group')}
          {hidesEmpty && ' in use'}
        </p>
      )}
      <GroupRows lines={lines} agent={filters.agent} />
      {hidesEmpty ? (
        <p class="soft rest-of-list">
          {plural(empty, 'empty group')} are not shown. A search finds them.
        </p>
      ) : (
        <More
          paging={paging}
          shown={lines.length}
          total={total}
          noun="group"
          advice="Search or filter to find the others."
        />
      )}
      {!doubt && subject && total === 0 && <NoMatch model={model} agent={filters.agent} />}
      {!doubt && !subject && groups.every((line) => line.group === 'cluster') && (
        <p class="empty">
          No program has joined a group that you may read. <code>rollcall group join NAME ID</code>{' '}
          joins one.
        </p>
      )}
    </>
  );
}

function NoMatch({ model, agent }: { model: Model; agent: string }) {
  const isUnknown = agent && !model.members.has(agent) && !model.gone.has(agent);
  return (
    <p class="empty" role="status">
      No group matches. {isUnknown && `No agent is named ${agent}. `}
      <a href="#groups">Clear the filters</a>
    </p>
  );
}
