// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
import { useState } from 'preact/hooks';
import type { Instance, ServiceLine } from './api';
import { compareNames, count, milliseconds } from './format';
import { Mark } from './mark';
import { More, usePaging } from './paging';
import { Fold, Panel, Table, useAnswer, useSearchKey, Waiting } from './parts';

export function Services({ onOpen }: { onOpen: (name: string) => void }) {
  const { answer, trouble } = useAnswer<{ services: ServiceLine[] }>('/v1/services');
  const [text, setText] = useState('');
  const search = useSearchKey();
  const paging = usePaging(text);
  if (!answer)
    return (
      <Panel title="Services">
        <Waiting trouble={trouble} />
      </Panel>
    );
  const services = answer.services
    .filter((line) => line.service.toLowerCase().includes(text.toLowerCase().trim()))
    .sort(
      (a, b) =>
        Number(a.passing === a.count) - Number(b.passing === b.count) ||
        compareNames(a.service, b.service),
    );
  return (
    <Panel title="Services" aside="offered by members, problems first">
      {answer.services.length > 0 && (
        <div class="panel-head">
          <input
            type="search"
            ref={search}
            placeholder="Find a service"
            aria-label="Find a service"
            value={text}
            onInput={(event) => setText(event.currentTarget.value)}
          />
        </div>
      )}
      {services.slice(0, paging.limit).map((line) => {
        const isWell = line.passing === line.count;
        return (
          <Fold
            key={line.service}
            title={line.service}
            mark={
              line.passing === 0 ? (
                <NonePassing name={line.service} />
              ) : (
                <Mark state={isWell ? 'alive' : 'suspect'} />
              )
            }
            facts={[`${count(line.passing)} of ${count(line.count)} passing`, line.tags.join(', ')]}
          >
            <Instances name={line.service} onOpen={onOpen} />
          </Fold>
        );
      })}
      <More
        paging={paging}
        shown={paging.limit}
        total={services.length}
        noun="service"
        advice="Search for the others."
      />
      {services.length === 0 && answer.services.length > 0 && (
        <p class="empty">No service matches.</p>
      )}
      {answer.services.length === 0 && (
        <p class="empty">
          No member offers a service. <code>rollcall service register web --port 80</code> adds one.
        </p>
      )}
    </Panel>
  );
}

/** Instances with a warning still get traffic, and the list of services does not count them. */
function NonePassing({ name }: { name: string }) {
  const { answer } = useAnswer<{ instances: Instance[] }>(
    `/v1/services/${encodeURIComponent(name)}`,
  );
  const serves = answer?.instances.some((one) => one.health !== 'critical');
  return <Mark state={serves ? 'suspect' : 'failed'} />;
}

const healthStates = { passing: 'alive', warning: 'suspect', critical: 'failed' } as const;

function Instances({ name, onOpen }: { name: string; onOpen: (name: string) => void }) {
  const { answer, trouble } = useAnswer<{ instances: Instance[] }>(
    `/v1/services/${encodeURIComponent(name)}?critical=true`,
  );
  const paging = usePaging(name);
  if (!answer) return <Waiting trouble={trouble} />;
  const order = ['critical', 'warning', 'passing'];
  const instances = answer.instances.toSorted(
    (a, b) => order.indexOf(a.health) - order.indexOf(b.health) || compareNames(a.member, b.member),
  );
  return (
    <>
      <Table
        heads={['Health', 'Where', 'Member', 'Round trip', 'Tags', 'Note']}
        rows={instances.slice(0, paging.limit).map((one) => [
          <>
            <Mark state={healthStates[one.health]} /> {one.health}
          </>,
          one.port ? `${one.address}:${one.port}` : one.address,
          <button class="name" onClick={() => onOpen(one.member)}>
            {one.member}
          </button>,
          milliseconds(one.rtt_ms),
          one.tags.join(', ') || '–',
          one.note || '–',
        ])}
      />
      <More
        paging={paging}
        shown={paging.limit}
        total={instances.length}
        noun="instance"
        advice={
          <>
            <code>rollcall service lookup {name} --all</code> lists them all.
          </>
        }
      />
    </>
  );
}
