// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
import { useState } from 'preact/hooks';
import { ask, Refusal, type Protocol } from './api';
import { Dialog } from './dialog';
import { duration, plural } from './format';
import type { Model } from './model';

const detectors = {
  pingack: {
    name: 'pingack',
    what: 'Each member probes its neighbour on a ring and waits for an ack. Fast, with the same load at every size.',
  },
  gossip: {
    name: 'gossip',
    what: 'Members gossip heartbeat counters. A member whose counter stops growing is suspected.',
  },
};

/** What finds failures, and the switch to another one while the cluster runs. */
export function Detector({ model }: { model: Model }) {
  const [isOpen, setIsOpen] = useState(false);
  const { protocol } = model;
  if (!protocol) return null;
  const suspicion =
    protocol.suspicion === 'enabled'
      ? `A silent member is suspected first, for ${protocol.suspicion_time === 'auto' ? '2s' : protocol.suspicion_time}.`
      : 'A silent member is declared failed at once.';
  return (
    <section class="panel" aria-labelledby="detector-title">
      <div class="panel-head">
        <h2 id="detector-title">Failure detector</h2>
        <span class="soft">{protocol.local ? 'this agent only' : 'the whole cluster'}</span>
      </div>
      <p class="detector">
        <b>{protocol.detector}</b> {detectors[protocol.detector].what}
      </p>
      <p class="soft">{suspicion}</p>
      <Record model={model} />
      {model.role === 'operate' ? (
        <button onClick={() => setIsOpen(true)}>Switch…</button>
      ) : (
        <p class="soft">
          Switching it takes a token with the role <i>operate</i>.
        </p>
      )}
      {isOpen && <Switch model={model} now={protocol} onClose={() => setIsOpen(false)} />}
    </section>
  );
}

/** How much it has found: this agent's own counts. */
function Record({ model }: { model: Model }) {
  const { uptime_s, suspicions, failures } = model.status!;
  return (
    <p class="soft">
      Since {model.self} started {duration(uptime_s * 1000)} ago: {plural(suspicions, 'suspicion')},{' '}
      {plural(failures, 'failure')}.
    </p>
  );
}

function Switch({ model, now, onClose }: { model: Model; now: Protocol; onClose: () => void }) {
  const [detector, setDetector] = useState(now.detector);
  const [suspicion, setSuspicion] = useState(now.suspicion);
  // What is confirmed is a change of these settings. If others are in force by then, nothing changes.
  const [seen, setSeen] = useState(now);
  const [trouble, setTrouble] = useState('');
  const [isAsking, setIsAsking] = useState(false);
  const changes = [
    ...(detector !== seen.detector ? [`the detector from ${seen.detector} to ${detector}`] : []),
    ...(suspicion !== seen.suspicion ? [`suspicion from ${seen.suspicion} to ${suspicion}`] : []),
  ];
  const alive = model.status?.members.alive ?? 0;
  const apply = async () => {
    setIsAsking(true);
    try {
      await ask('/v1/protocol', { method: 'PUT', body: { detector, suspicion }, etag: seen.etag });
      await model.askProtocol();
      return onClose();
    } catch (error) {
      const isOther = error instanceof Refusal && error.status === 412;
      if (isOther) {
        await model.askProtocol().catch(() => undefined);
        setSeen(model.protocol ?? seen);
      }
      const text =
        error instanceof Refusal
          ? error.message
          : 'The agent does not answer. The change may have been made.';
      setTrouble(
        isOther
          ? 'Somebody else changed the settings in the meantime. Nothing was changed; check and try again.'
          : text,
      );
    }
    setIsAsking(false);
  };
  return (
    <Dialog title="Switch the failure detector" onClose={onClose}>
      <fieldset>
        <legend>Detector</legend>
        {(['pingack', 'gossip'] as const).map((one) => (
          <label key={one} class="option">
            <input
              type="radio"
              name="detector"
              value={one}
              checked={detector === one}
              onChange={() => setDetector(one)}
            />
            <span>
              <b>{one}</b>
              {one === seen.detector && <span class="soft"> in force</span>}
              <br />
              {detectors[one].what}
            </span>
          </label>
        ))}
      </fieldset>
      <label class="option">
        <input
          type="checkbox"
          name="suspicion"
          checked={suspicion === 'enabled'}
          onChange={(event) => setSuspicion(event.currentTarget.checked ? 'enabled' : 'disabled')}
        />
        <span>
          <b>Suspicion</b>
          <br />A silent member has time to refute before it is declared failed.
        </span>
      </label>
      <p class="consequence" role="status">
        {changes.length === 0
          ? 'No changes yet.'
          : `Changes ${changes.join(' and ')} on ${alive === 1 ? 'the only member' : `all ${plural(alive, 'member')}`}, without a restart.`}
      </p>
      {trouble && (
        <p class="trouble" role="alert">
          {trouble}
        </p>
      )}
      <div class="actions">
        <button class="primary" disabled={changes.length === 0 || isAsking} onClick={apply}>
          Switch {alive === 1 ? 'it' : `all ${plural(alive, 'member')}`}
        </button>
        <button onClick={onClose}>Cancel</button>
      </div>
    </Dialog>
  );
}
