// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
import * as fs from 'node:fs';
import { basename, dirname, join } from 'node:path';

/** The named pipe that tells the agent that this process lives. */
export class WitnessPipe {
  #descriptor: number | undefined;

  /** Replaces the previous pipe, and writes the byte that the agent expects. */
  open(socket: string, name: string): void {
    this.close();
    const { O_RDWR, O_NONBLOCK, O_NOFOLLOW } = fs.constants;
    const path = join(dirname(fs.realpathSync(socket)), basename(name));
    if (!fs.lstatSync(path).isFIFO()) throw new Error(`${path} is not a pipe`);
    this.#descriptor = fs.openSync(path, O_RDWR | O_NONBLOCK | O_NOFOLLOW);
    fs.writeSync(this.#descriptor, '1');
  }

  /** Leaves a byte in the pipe, so that the agent does not take this for the process's end. */
  close(): void {
    if (this.#descriptor === undefined) return;
    try {
      fs.writeSync(this.#descriptor, '1');
    } catch {
      // The pipe is full, which has the same effect.
    }
    fs.closeSync(this.#descriptor);
    this.#descriptor = undefined;
  }
}
