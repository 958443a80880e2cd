// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
import { render } from 'preact';
import { App } from './app';
import { Model } from './model';
import './style/base.css';
import './style/frame.css';
import './style/members.css';
import './style/panels.css';
import './style/tables.css';
import './style/groups.css';
import './style/small_screens.css';
import { applyTheme } from './theme';

applyTheme();

const place = document.getElementById('app')!;
place.replaceChildren();

const drawEveryMs = 100;
/** Drawing takes a tenth of the time at most, however many members there are and whatever happens. */
const pauseFactor = 9;
let drawnAt = 0;
let pauseMs = drawEveryMs;
let isDue = false;

function draw(): void {
  isDue = false;
  const begun = performance.now();
  render(<App model={model} />, place);
  drawnAt = performance.now();
  pauseMs = Math.max(drawEveryMs, pauseFactor * (drawnAt - begun));
}

function drawSoon(): void {
  if (isDue) return;
  isDue = true;
  const wait = drawnAt + pauseMs - performance.now();
  if (wait <= 0) queueMicrotask(draw);
  else setTimeout(draw, wait);
}

/** A page that stands still must not look as if nothing happened. */
addEventListener('error', () => {
  const notice = document.createElement('p');
  notice.className = 'broken';
  notice.role = 'alert';
  notice.textContent = 'This page has failed and no longer updates. Reload it.';
  document.body.replaceChildren(notice, place);
});

const model = new Model(drawSoon);
// Ages grow by themselves.
setInterval(() => document.hidden || drawSoon(), 1000);
