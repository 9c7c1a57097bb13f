import { useEffect, useLayoutEffect, useState } from 'preact/hooks';
import type { PageModel } from '../overview.ts';
import { Canaries, Coverage, Mutants } from './coverage.tsx';
import type { Chosen } from './cursor.ts';
import { Detail } from './detail.tsx';
import { Drills } from './drills.tsx';
import { Failures } from './failures.tsx';
import { Incident, Incidents } from './incident.tsx';
import { isForPage } from './keys.ts';
import { groupName } from './names.ts';
import { Overview } from './overview.tsx';
import { openForPrint } from './printing.ts';
import { addressOf, type Route } from './route.ts';
import { Runs } from './runs.tsx';
import { RunbookFindings, Scenario, Scenarios } from './scenarios.tsx';
import { VerdictBanner } from './verdict.tsx';
import { useRoute } from './visits.ts';

/** The whole page: what it is about, where one can go, and the place that the address names. */
export function App({ model }: { model: PageModel }) {
  const [route, choose] = useRoute();
  useEffect(() => listenToKeys(tabsOf(model)), [model]);
  useEffect(openForPrint, []);
  const { made, verdict } = model;
  return (
    <>
      <header>
        {verdict === null ? null : <VerdictBanner verdict={verdict} totals={model.totals} />}
        <p class="subject">{model.subject}</p>
        {verdict === null ? <h1>{model.title}</h1> : null}
        <p class="quiet">
          firedrill {made.firedrill}, Node {made.node}
          {made.commit === 'unknown' ? '' : `, commit ${made.commit.slice(0, 12)}`}
          {made.dirty ? ' with changes' : ''}, from{' '}
          {verdict !== null && model.kind === 'campaign' ? model.title : made.source}
        </p>
        <nav aria-label="Parts of the report">
          {tabsOf(model).map(([name, to], index) => (
            <a
              key={name}
              href={addressOf(to)}
              aria-current={isAt(to, route) ? 'page' : undefined}
              title={`Key ${index + 1}`}
            >
              {name}
            </a>
          ))}
          <ThemeButton />
        </nav>
      </header>
      <main>
        <Place model={model} route={route} onChoose={choose} />
      </main>
    </>
  );
}

interface PlaceProps {
  readonly model: PageModel;
  readonly route: Route;
  readonly onChoose: (chosen: Chosen) => void;
}

function Place({ model, route, onChoose }: PlaceProps) {
  switch (route.view) {
    case 'runs':
      return <Runs model={model} />;
    case 'failures':
      return <Failures model={model} />;
    case 'scenarios':
      return <Scenarios model={model} />;
    case 'scenario':
      return <Scenario model={model} id={route.id} />;
    case 'incidents':
      return <Incidents model={model} />;
    case 'incident':
      return <Incident model={model} number={route.number} event={route.event} />;
    case 'coverage':
      return <Coverage model={model} />;
    case 'mutants':
      return model.kind === 'gate' ? <Canaries model={model} /> : <Mutants model={model} />;
    case 'drills':
      return <Drills drills={model.drills ?? []} />;
    case 'runbook':
      return <RunbookFindings model={model} />;
    case 'failure': {
      const signature = model.signatures[route.number - 1];
      const detail = route.number === 0 ? model.shown : (signature?.detail ?? null);
      return (
        <Detail
          key={route.number}
          detail={detail}
          signature={signature}
          failure={model.failures[route.number - 1]}
          kind={model.kind}
          title={detail ? groupName(model, detail.run) : ''}
          chosen={{ event: route.event, step: route.step ?? -1 }}
          onChoose={onChoose}
        />
      );
    }
    default:
      return <Overview model={model} />;
  }
}

/** Parts that have something to show. */
function tabsOf(model: PageModel): (readonly [name: string, to: Route])[] {
  const tabs: (readonly [string, Route])[] = [['Overview', { view: 'overview' }]];
  if (model.drills !== undefined) tabs.push(['Drills', { view: 'drills' }]);
  if (model.shown !== null) tabs.push(['The run', { view: 'failure', number: 0, event: -1 }]);
  if (model.signatures.length > 0) tabs.push(['Failures', { view: 'failures' }]);
  if (model.runs.length > 0) tabs.push(['Runs', { view: 'runs' }]);
  if (model.scenarios.length > 0) tabs.push(['Scenarios', { view: 'scenarios' }]);
  if (model.runbookFindings.length > 0) tabs.push(['Runbook findings', { view: 'runbook' }]);
  if (model.coverage?.features || model.binaries || model.marks.length > 0)
    tabs.push(['Coverage', { view: 'coverage' }]);
  if (model.mutants.length > 0) tabs.push([model.kind === 'gate' ? 'Canaries' : 'Mutants', { view: 'mutants' }]);
  if (model.incidents !== undefined) tabs.push(['Incidents', { view: 'incidents' }]);
  return tabs;
}

function isAt(to: Route, route: Route): boolean {
  if (to.view === 'failure') return route.view === 'failure' && route.number === to.number;
  if (to.view === 'failures') return route.view === 'failures' || (route.view === 'failure' && route.number > 0);
  if (route.view === 'incident') return to.view === 'incidents';
  return to.view === route.view || (to.view === 'scenarios' && route.view === 'scenario');
}

/** Digits go to the parts, `/` to the first search field; not while somebody types. */
function listenToKeys(tabs: ReturnType<typeof tabsOf>): () => void {
  const pressed = (event: KeyboardEvent) => {
    if (!isForPage(event)) return;
    const tab = tabs[Number(event.key) - 1];
    if (tab !== undefined) location.hash = addressOf(tab[1]);
    else if (event.key === '/') {
      event.preventDefault();
      document.querySelector<HTMLInputElement>('input.search')?.focus();
    }
  };
  addEventListener('keydown', pressed);
  return () => removeEventListener('keydown', pressed);
}

const THEME = 'firedrill theme';

/** Stores a chosen theme, and returns the stored one. A browser may deny its storage to a page from a file. */
function keptTheme(chosen?: string): string {
  try {
    if (chosen !== undefined) localStorage.setItem(THEME, chosen);
    return localStorage.getItem(THEME) ?? '';
  } catch {
    return '';
  }
}

/** Dark or light as the system wishes, until somebody chooses. */
function ThemeButton() {
  const [theme, setTheme] = useState(() => keptTheme());
  useLayoutEffect(() => {
    if (theme !== '') document.documentElement.dataset['theme'] = theme;
  }, [theme]);
  const dark = theme === '' ? matchMedia('(prefers-color-scheme: dark)').matches : theme === 'dark';
  const turn = () => {
    const next = dark ? 'light' : 'dark';
    keptTheme(next);
    setTheme(next);
  };
  return (
    <button type="button" class="theme" onClick={turn}>
      {dark ? 'light' : 'dark'}
    </button>
  );
}
