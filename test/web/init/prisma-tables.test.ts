import { expect, it } from 'vitest';
import { prismaStatements } from '../../../src/web/init/prisma-tables.ts';

const SCHEMA = `
datasource db {
  provider = "postgresql"
  url      = env("DATABASE_URL") // model Comment {
}

enum Role {
  USER
  ADMIN @map("it's admin")
  @@map("roles")
}

model User {
  id      Int      @id @default(autoincrement()) @db.SmallInt
  /// The address.
  email   String   @unique(map: "one_address") @map("e_mail") @db.VarChar(80)
  site    String?  @default("http://a, b")
  roles   Role[]   @default([ADMIN])
  score   Float    @default(-1.5)
  posts   Post[]
  follows User[]   @relation("Follows")
  fans    User[]   @relation("Follows")
  @@map("users")
}

model Post {
  id       String   @default(dbgenerated("gen_random_uuid()")) @db.Uuid
  code     String   @default(cuid())
  at       DateTime @default(now())
  place    Unsupported("point")?
  authorId Int?     @map("author")
  author   User?    @relation(fields: [authorId], references: [id], onUpdate: NoAction)
  @@id([id])
  @@unique(name: "own", fields: [authorId, code(sort: Desc)])
  @@index([at])
}`;

const sqlOf = (schema: string) => prismaStatements(schema).map((each) => each.replace(/\s+/g, ' '));

it('makes the tables, keys and enums of a Prisma schema', () => {
  const side = 'SMALLINT NOT NULL REFERENCES "users" ON DELETE CASCADE ON UPDATE CASCADE';
  expect(sqlOf(SCHEMA)).toEqual([
    `CREATE TYPE "roles" AS ENUM ('USER', 'it''s admin')`,
    `CREATE TABLE "users" ( "id" SMALLSERIAL NOT NULL, "e_mail" VARCHAR(80) NOT NULL, "site" TEXT DEFAULT 'http://a, b', ` +
      `"roles" "roles"[] DEFAULT ARRAY['it''s admin']::"roles"[], "score" DOUBLE PRECISION NOT NULL DEFAULT -1.5, ` +
      'PRIMARY KEY ("id"), CONSTRAINT "one_address" UNIQUE ("e_mail") )',
    'CREATE TABLE "Post" ( "id" UUID NOT NULL DEFAULT gen_random_uuid(), "code" TEXT NOT NULL, ' +
      '"at" TIMESTAMP(3) NOT NULL DEFAULT CURRENT_TIMESTAMP, "place" point, "author" INTEGER, ' +
      'PRIMARY KEY ("id"), UNIQUE ("author", "code") )',
    `CREATE TABLE "_Follows" ( "A" ${side}, "B" ${side}, PRIMARY KEY ("A", "B") )`,
    'ALTER TABLE "Post" ADD FOREIGN KEY ("author") REFERENCES "users" ("id") ON DELETE SET NULL ON UPDATE NO ACTION',
  ]);
});

it('makes no foreign keys where Prisma keeps the relations itself', () => {
  expect(sqlOf(SCHEMA.replace('  url', '  relationMode = "prisma"\n  url')).join()).not.toContain('REFERENCES');
});

it('does not fail on a broken schema', () => {
  for (const broken of ['{', 'model {', 'model A {\n a String @default("\\x")\n b A[] @relation(\n}'])
    expect(() => prismaStatements(broken)).not.toThrow();
});
