/** What the address after `#/` shows. Every place of the page has one, so that a link leads back to it. */
export type Route =
  | { readonly view: 'overview' | (typeof PLAIN)[number] }
  | { readonly view: 'incident'; readonly number: number; readonly event?: number | undefined }
  | { readonly view: 'scenario'; readonly id: string }
  | { readonly view: 'failure'; readonly number: number; readonly event: number; readonly step?: number };

const PLAIN = ['runs', 'failures', 'scenarios', 'incidents', 'coverage', 'mutants', 'runbook', 'drills'] as const;

/** The place of an address; an unknown one is the overview. Failure 0 is the run of a bundle that did not fail. */
export function routeOf(hash: string): Route {
  const [first, second, third, fourth] = hash.replace(/^#\/?/, '').split('/').map(decoded);
  if (first === 'failure' && /^\d+$/.test(second ?? '')) {
    const event = third === 'event' && /^\d+$/.test(fourth ?? '') ? Number(fourth) : -1;
    const step = third === 'step' && /^\d+$/.test(fourth ?? '') ? { step: Number(fourth) } : {};
    return { view: 'failure', number: Number(second), event, ...step };
  }
  if (first === 'incident' && /^\d+$/.test(second ?? '')) {
    const event = third === 'event' && /^\d+$/.test(fourth ?? '') ? { event: Number(fourth) } : {};
    return { view: 'incident', number: Number(second), ...event };
  }
  if (first === 'scenario' && second !== undefined) return { view: 'scenario', id: second };
  return { view: PLAIN.find((view) => view === first) ?? 'overview' };
}

/** The address of a place. */
export function addressOf(route: Route): string {
  switch (route.view) {
    case 'failure':
      if ((route.step ?? 0) > 0) return `#/failure/${route.number}/step/${route.step}`;
      return `#/failure/${route.number}${route.event < 0 ? '' : `/event/${route.event}`}`;
    case 'incident':
      return `#/incident/${route.number}${route.event === undefined ? '' : `/event/${route.event}`}`;
    case 'scenario':
      return `#/scenario/${encodeURIComponent(route.id)}`;
    default:
      return route.view === 'overview' ? '#/' : `#/${route.view}`;
  }
}

/** The address of a place without the event that is chosen there. */
export function placeOf(route: Route): string {
  return addressOf(route.view === 'failure' ? { ...route, event: -1, step: -1 } : route);
}

function decoded(part: string): string {
  try {
    return decodeURIComponent(part);
  } catch {
    return '';
  }
}
