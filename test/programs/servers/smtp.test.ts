import { describe, expect, it } from 'vitest';
import { defineSystem, explore, type Mail, replay, type SmtpOptions, smtp } from '../../../src/library/node.ts';
import { contentOf } from '../../../src/programs/servers/smtp/message.ts';
import { program, runAlone } from '../node/programs.ts';

const JOURNEY = `POST http://api/users?email=ann@example.com
###
# @name mail
GET http://mail/latest?to=ann@example.com&subject=Bestätigen
###
POST http://api/confirm?token={{mail.response.body.$.links[0].query.token}}`;

function system(transport: object, options: SmtpOptions = {}, more = {}, journey = JOURNEY) {
  const entry = new URL('../../fixtures/journeys/mailer.mjs', import.meta.url);
  const api = { entry, args: [JSON.stringify({ host: 'mail', ...transport })] };
  const journeys = [program(journey, 'sign-up.http')];
  return defineSystem({ services: { mail: smtp(options), api }, journeys, users: 2, faults: [], ...more });
}

describe('smtp()', () => {
  const auth = { user: 'shop', pass: 'secret' };

  it.each([
    [{ port: 1025, ignoreTLS: true, auth: { user: '', pass: '' } }, {}],
    [{ port: 587, requireTLS: true, auth, authMethod: 'LOGIN' }, {}],
    [{ port: 465, auth }, {}],
    [
      { port: 4_000, secure: true },
      { port: 4_000, secure: true },
    ],
  ])('takes the mail of nodemailer with %j, for each user of a journey and for atEnd', async (transport, options) => {
    let mails: readonly Mail[] = [];
    const atEnd = ({ mail }: { mail(): Mail[] }) => void (mails = mail());
    const { logs } = await replay(system(transport, options, { atEnd }), 1);
    expect(logs('api').sort()).toEqual(['confirmed ann@example.com', 'confirmed annxb@example.com']);
    expect(mails.flatMap(({ to }) => to).sort()).toEqual(['ann@example.com', 'annxb@example.com']);
    expect(mails[0]).toMatchObject({
      from: 'shop@example.com',
      subject: 'Bestätigen',
      text: 'Grüße, your code is 123456. . Go',
      codes: ['123456'],
      links: [{ segments: ['confirm'], query: { a: '1' } }],
      client: 'api',
    });
  });

  it('fails a journey whose mail does not come, and lists the others', async () => {
    const journey = JOURNEY.replace('to=ann', 'to=bob');
    await expect(explore(system({ port: 25 }, {}, {}, journey))).rejects.toThrow(
      /sign-up.http:4: .* 404[\s\S]*no such mail has come.*ann@example.com/,
    );
  });

  it('has no mail in a system without it, and rejects the name of another host', async () => {
    const { verdict } = await runAlone(program(''), { atEnd: ({ mail }) => expect(mail()).toEqual([]) });
    expect(verdict).toBe('passed');
    await expect(runAlone(program(''), { atEnd: ({ mail }) => mail('s') })).rejects.toThrow('s is not a smtp() host');
  });

  it('reads a message that is not valid MIME as text', () => {
    expect(contentOf('see http://a.example/b/c.').links).toMatchObject([{ segments: ['b', 'c'] }]);
  });
});
