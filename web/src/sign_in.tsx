// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
import { useState } from 'preact/hooks';
import { Refusal } from './api';
import type { Model } from './model';

export function SignIn({ model }: { model: Model }) {
  const [trouble, setTrouble] = useState('');
  const [isAsking, setIsAsking] = useState(false);
  const submit = async (event: SubmitEvent) => {
    event.preventDefault();
    const field = (event.target as HTMLFormElement).elements.namedItem('token') as HTMLInputElement;
    setIsAsking(true);
    try {
      await model.signIn(field.value.trim());
      setTrouble('');
    } catch (error) {
      const isUnknown = error instanceof Refusal && error.status === 401;
      if (isUnknown) setTrouble('This agent does not know that token.');
      else
        setTrouble(
          error instanceof Refusal ? error.message : 'The agent does not answer. Try again.',
        );
      field.select();
    }
    setIsAsking(false);
  };
  return (
    <main class="sign-in">
      <form onSubmit={submit}>
        <h1>Sign in to rollcall</h1>
        <p>
          {model.hasEnded && 'Your session has ended. '}The agent at {location.host} asks for a
          token.
        </p>
        <input
          type="text"
          name="username"
          autocomplete="username"
          value={location.host}
          hidden
          readOnly
        />
        <label for="token">Token</label>
        <input
          id="token"
          name="token"
          type="password"
          autocomplete="current-password"
          required
          autoFocus
          spellcheck={false}
          aria-describedby="token-help"
          aria-invalid={trouble !== ''}
        />
        {trouble && (
          <p class="trouble" role="alert">
            {trouble}
          </p>
        )}
        <button class="primary" disabled={isAsking}>
          Sign in
        </button>
        <p id="token-help" class="soft">
          The operator’s token is in <code>/etc/rollcall/operator.token</code> on the agent’s
          machine.
        </p>
      </form>
    </main>
  );
}
