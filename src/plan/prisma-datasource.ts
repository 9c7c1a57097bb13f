/** Reads the datasource of a Prisma client. The simulation and the hook of `record` both need it. */

/** What Prisma's client gives to the constructor of its query engine. */
export interface EngineOptions {
  readonly datamodel: string;
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly datasourceOverrides?: Readonly<Record<string, string>>;
}

export interface Datasource {
  readonly host: string;
  readonly port: number;
  /** The Unix socket, if the host is a folder. */
  readonly path: string | undefined;
  readonly user: string;
  readonly database: string;
  readonly parameters: URLSearchParams;
}

const DATASOURCE = /^\s*datasource\s+\w+\s*\{[\s\S]*?^\s*url\s*=\s*(?:env\(\s*"([^"]+)"\s*\)|"([^"]*)")/m;

const WHOLE_NUMBERS =
  /^(connection_limit|statement_cache_size|(socket|connect|pool)_timeout|max_(idle_)?connection_lifetime)$/;

function isValid(parameter: string, value: string): boolean {
  if (parameter === 'pgbouncer') return value === 'true' || value === 'false';
  return !WHOLE_NUMBERS.test(parameter) || /^\+?\d+$/.test(value);
}

/** The PostgreSQL server of a client. A string says, as Prisma does, why there is none. */
export function datasourceOf({ datamodel, env, datasourceOverrides = {} }: EngineOptions): Datasource | string {
  const [, variable = '', literal] = DATASOURCE.exec(datamodel) ?? [];
  const text = Object.values(datasourceOverrides)[0] ?? literal ?? env[variable];
  if (text === undefined) return `error: Environment variable not found: ${variable}.`;
  if (!/^postgres(ql)?:\/\//.test(text))
    return 'error: Error validating datasource: the URL must start with the protocol `postgresql://` or `postgres://`.';
  try {
    const url = new URL(text);
    const [invalid] = [...url.searchParams].find(([name, value]) => !isValid(name, value)) ?? [];
    if (invalid !== undefined)
      return `The provided database string is invalid. The value of ${invalid} is not supported in database URL.`;
    // Of a parameter that is given twice, the last counts.
    const parameters = new URLSearchParams([...new Map(url.searchParams)]);
    const host = parameters.get('host') ?? (decodeURIComponent(url.hostname).replace(/[[\]]/g, '') || 'localhost');
    const port = Number(url.port || 5_432);
    return {
      host,
      port,
      path: host.startsWith('/') ? `${host}/.s.PGSQL.${port}` : undefined,
      user: decodeURIComponent(url.username),
      database: decodeURIComponent(url.pathname.split('/')[1] || 'postgres'),
      parameters,
    };
  } catch {
    return 'The provided database string is invalid. Error parsing connection string.';
  }
}
