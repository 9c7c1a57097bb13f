import { expect, it } from 'vitest';
import { passwordsInCode } from '../../../src/web/record/hook/mysql-passwords.ts';

it.each([
  ["createPool('mysql://shop:a%40b@localhost/shop')", ['a@b']],
  ["createPool({ user: 'shop', password: process.env.PASS || 'one' })", ['one']],
  ['new Sequelize(\n  "shop",\n  "root",\n  "two",\n  { dialect: "mysql" })', ['two']],
  ["new Sequelize(url, { dialect: 'mysql', 'host': 'localhost' })", []],
])('finds the password in %j', (text, passwords) => {
  expect(passwordsInCode(text)).toEqual(passwords);
});
