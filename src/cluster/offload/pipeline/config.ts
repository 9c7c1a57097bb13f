import { MINUTE, SECOND, type Us } from '../../../sim/time.ts';
import { Failure } from '../../infrastructure/runtime/failure.ts';
import { HOST, PATH } from '../layout.ts';
import type { Site } from './site.ts';

/** The lines of scheduler.py, or of the flow's file, that runbooks edit. */
export const CONSTANTS = 'SCHEDULE_INTERVAL_MINUTES = 15\nTIMEOUT_SECONDS = 600\nBUFFER_MINUTES = 5\n';
export const PACKAGES = ['psycopg2', 'prometheus_client'] as const;

export interface Config {
  readonly intervalUs: Us;
  readonly timeoutUs: Us;
  readonly bufferMinutes: number;
  readonly hasExporter: boolean;
}

function raise(error: string): never {
  throw new Failure('python', `Traceback (most recent call last): ${error}`);
}

/** What a scheduler finds at its start. Throws what keeps it from starting. */
export function readConfig({ files, settings }: Site): Config {
  const lacks = (name: string): boolean => files?.read(HOST.docker, `${PATH.packages}/${name}/__init__.py`) === null;
  if (lacks('psycopg2')) raise("ModuleNotFoundError: No module named 'psycopg2'");
  if (files?.isWritable(HOST.docker, PATH.log) === false) raise(`PermissionError: Permission denied: '${PATH.log}'`);
  if (files !== null && !/^PREFECT_DB_HOST=./m.test(files.read(HOST.docker, PATH.environment) ?? '')) {
    raise("KeyError: 'PREFECT_DB_HOST'");
  }
  const source =
    files === null ? CONSTANTS : files.read(HOST.docker, settings.scheduler === 'systemd' ? PATH.scheduler : PATH.flow);
  const constant = (name: string): number =>
    Number(
      new RegExp(`^${name} *= *([1-9]\\d{0,5})\\b`, 'm').exec(source ?? '')?.[1] ??
        raise(`ValueError: ${name} is no positive number`),
    );
  return {
    intervalUs: constant('SCHEDULE_INTERVAL_MINUTES') * MINUTE,
    timeoutUs: constant('TIMEOUT_SECONDS') * SECOND,
    bufferMinutes: constant('BUFFER_MINUTES'),
    hasExporter: !lacks('prometheus_client'),
  };
}
