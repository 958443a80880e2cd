// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
import { useState } from 'preact/hooks';
import type { Setting } from './api';
import type { Model } from './model';
import { Panel, Table, useAnswer, Waiting } from './parts';

export function Settings({ model }: { model: Model }) {
  const { answer, trouble } = useAnswer<Record<string, Setting>>('/v1/config?details=true');
  const [text, setText] = useState('');
  const [isAll, setIsAll] = useState(false);
  if (!answer)
    return (
      <Panel title="Settings">
        <Waiting trouble={trouble} />
      </Panel>
    );
  const shown = Object.entries(answer).filter(([key, setting]) => {
    const isOwn =
      setting.origin !== 'default' && written(setting.value) !== written(setting.default);
    return key.includes(text.toLowerCase().trim()) && (isAll || text !== '' || isOwn);
  });
  const version = model.protocol?.version ?? 0;
  const by = model.protocol?.by;
  return (
    <Panel
      title="Settings in force"
      aside={
        version === 0
          ? 'as configured at the start'
          : `version ${version}${by ? `, changed at ${by}` : ''}`
      }
    >
      <div class="panel-head">
        <div class="choices" role="group" aria-label="Show">
          <button aria-pressed={!isAll} onClick={() => setIsAll(false)}>
            Changed
          </button>
          <button aria-pressed={isAll} onClick={() => setIsAll(true)}>
            All {Object.keys(answer).length}
          </button>
        </div>
        <input
          type="search"
          placeholder="Find a setting"
          aria-label="Find a setting"
          value={text}
          onInput={(event) => setText(event.currentTarget.value)}
        />
      </div>
      <Table
        heads={['Setting', 'Value', 'From', 'Description']}
        rows={shown.map(([key, setting]) => [
          <b class="name setting">{key}</b>,
          <code>{written(setting.value) || '–'}</code>,
          setting.origin,
          setting.help,
        ])}
      />
    </Panel>
  );
}

function written(value: unknown): string {
  if (typeof value === 'string') return value;
  if (value === null || value === undefined) return '';
  if (typeof value !== 'object') return String(value);
  if (Array.isArray(value) && value.every((one) => typeof one === 'string'))
    return value.join(', ');
  const isEmpty = Object.keys(value).length === 0;
  return isEmpty ? '' : JSON.stringify(value);
}
