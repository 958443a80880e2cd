// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
import type { ComponentChildren } from 'preact';
import { useEffect, useRef } from 'preact/hooks';

/** In front of the page; Esc and a click beside it close it. */
export function Dialog(props: {
  title: ComponentChildren;
  onClose: () => void;
  children: ComponentChildren;
}) {
  const place = useRef<HTMLDialogElement>(null);
  useEffect(() => place.current?.showModal(), []);
  // The browser sends its close event later, perhaps after the user has opened the next dialog.
  // So the owner is told at once, and the event does nothing when this dialog is already gone.
  const close = () => {
    if (!place.current) return;
    place.current.close();
    props.onClose();
  };
  const onClick = (event: MouseEvent) => {
    if (event.target === place.current) close();
  };
  return (
    <dialog
      ref={place}
      onCancel={close}
      onClose={close}
      onClick={onClick}
      aria-labelledby="dialog-title"
    >
      <div class="dialog-body">
        <header>
          <h2 id="dialog-title">{props.title}</h2>
          <button class="quiet close" aria-label="Close" onClick={close}>
            ×
          </button>
        </header>
        {props.children}
      </div>
    </dialog>
  );
}
