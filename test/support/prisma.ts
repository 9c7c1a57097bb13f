import { cpSync, existsSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { beforeEach, onTestFinished } from 'vitest';
import { defineSystem, postgres } from '../../src/library/node.ts';

const INSTALLED = process.env['FIREDRILL_PRISMA'] ?? '';

/** The releases that scripts/check/install-prisma.mjs has installed, the oldest first. */
export const RELEASES = existsSync(INSTALLED)
  ? readdirSync(INSTALLED).sort((one, other) => one.localeCompare(other, 'en', { numeric: true }))
  : [];

export function skipWithoutPrisma(): void {
  const reason =
    'Prisma is not installed: run scripts/check/install-prisma.mjs FOLDER, and set FIREDRILL_PRISMA=FOLDER';
  beforeEach(({ skip }) => {
    if (RELEASES.length === 0 && process.env['FIREDRILL_NEEDS_SERVERS']) throw new Error(reason);
    skip(RELEASES.length === 0, reason);
  });
}

/** A copy of test/fixtures/prisma that finds the packages of a release above it. */
export function prismaProject(release: string): string {
  const folder = mkdtempSync(join(INSTALLED, release, 'project-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  cpSync(join(import.meta.dirname, '../fixtures/prisma'), folder, { recursive: true });
  return folder;
}

export const DATABASE_URL = 'postgresql://shop:secret@db/shop';

export const databaseOf = (folder: string, settings = {}) =>
  postgres({ setup: pathToFileURL(join(folder, 'prisma/migrations/')), settings });

export const shopOf = (folder: string, env = {}) =>
  defineSystem({
    name: 'shop',
    services: { db: databaseOf(folder), api: { entry: join(folder, 'shop.cjs'), env: { DATABASE_URL, ...env } } },
    journeys: [pathToFileURL(join(folder, 'shop.http'))],
  });
