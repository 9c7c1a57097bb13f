import type { ReportModel } from '../model.ts';
import { CoverageChart } from './charts.tsx';
import { useKept } from './kept.ts';
import { Search, Section, Table } from './parts.tsx';
import { grouped, matches } from './words.ts';

type Coverage = NonNullable<ReportModel['binaries']>[number];

/** A search shows all that match. */
const SHOWN_PER_TOPIC = 5;

const share = (part: number, all: number): string => (all === 0 ? '–' : `${grouped(part)} of ${grouped(all)}`);

function Untested({ untested }: Pick<Coverage, 'untested'>) {
  return (
    <Table heads={['topic', 'function', 'lines reached', 'source']}>
      {untested.map(({ topic, name, lines, linesReached, file, line }) => (
        <tr key={`${name} ${file}`}>
          <td>{topic || 'other'}</td>
          <td>
            <code>{name}</code>
          </td>
          <td class="number">{share(linesReached, lines)}</td>
          <td class="quiet">{file && `${file.split('/').at(-1)}:${line}`}</td>
        </tr>
      ))}
    </Table>
  );
}

function Packages({ packages }: Pick<Coverage, 'packages'>) {
  return (
    <Table heads={['package', 'functions', 'lines', 'reached']}>
      {packages.map(({ name, functions, functionsReached, lines, linesReached }) => {
        const percent = Math.floor(100 * (lines > 0 ? linesReached / lines : functionsReached / functions));
        return (
          <tr key={name}>
            <td>{name}</td>
            <td class="number">{share(functionsReached, functions)}</td>
            <td class="number">{share(linesReached, lines)}</td>
            <td>
              <meter value={percent} max={100} aria-label={name} /> {percent} %
            </td>
          </tr>
        );
      })}
    </Table>
  );
}

export function BinarySection({ coverage }: { coverage: Coverage }) {
  const { binary, lack, functions, functionsReached, lines, linesReached, growth, packages, untested } = coverage;
  const [search, setSearch] = useKept(`code search ${binary}`, '');
  // Beside all that the first run reaches, the later growth would look flat.
  const first = growth[1]?.functions ?? 0;
  const points = growth.slice(1).map(({ runs, functions: reached }) => ({ runs, features: reached - first }));
  const shown = untested.filter(({ topic, name }, at) =>
    search === '' ? untested[at - SHOWN_PER_TOPIC]?.topic !== topic : matches(search, `${topic || 'other'} ${name}`),
  );
  return (
    <Section title={`Code of ${binary}`}>
      {lack === '' ? null : <p>It {lack}.</p>}
      {functions === 0 ? null : (
        <>
          <p>
            The runs reached {share(functionsReached, functions)} functions
            {lines > 0 ? ` and ${share(linesReached, lines)} lines` : ''}.
          </p>
          {functionsReached === first ? (
            <p>The first run reached all these functions.</p>
          ) : (
            <CoverageChart
              coverage={{ features: functionsReached - first, points }}
              unit="functions beyond the first run"
            />
          )}
          <div class="filters">
            <Search label="Search the code" value={search} onValue={setSearch} />
          </div>
          <h3>The largest untested functions</h3>
          {shown.length === 0 ? (
            <p class="quiet">None among the largest. lcov.info lists all functions that have lines.</p>
          ) : (
            <Untested untested={shown} />
          )}
          <h3>Packages</h3>
          <Packages packages={packages.filter(({ name }) => matches(search, name))} />
        </>
      )}
    </Section>
  );
}
