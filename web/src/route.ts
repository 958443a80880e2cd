// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
import { useEffect, useState } from 'preact/hooks';

/** The part of the URL after the #, such as `groups?agent=db1`. */
export interface Route {
  page: string;
  query: URLSearchParams;
}

function routeNow(): Route {
  const [page = '', ...query] = location.hash.slice(1).split('?');
  return { page, query: new URLSearchParams(query.join('?')) };
}

export function useRoute(): Route {
  const [route, setRoute] = useState(routeNow);
  useEffect(() => {
    const onHash = () => setRoute(routeNow());
    addEventListener('hashchange', onHash);
    return () => removeEventListener('hashchange', onHash);
  }, []);
  return route;
}

/** Appends the parameters that are not empty. */
export function withQuery(path: string, parameters: Record<string, string | number>): string {
  const pairs = Object.entries(parameters)
    .filter(([, value]) => value !== '')
    .map(([key, value]) => `${key}=${encodeURIComponent(value)}`);
  return pairs.length === 0 ? path : `${path}?${pairs.join('&')}`;
}

export const linkToGroup = (group: string): string => withQuery('#groups', { group });
export const linkToAgent = (agent: string): string => withQuery('#groups', { agent });
