import type { SmtpOptions } from '../../programs/servers/smtp/server.ts';
import type { ServerPart } from '../../system/definition/servers.ts';

/** A stand-in for a mail server as an entry of `services`. It accepts every message, and journeys and `atEnd` can read them. */
export function smtp(options: SmtpOptions = {}): ServerPart {
  return {
    server: 'smtp',
    options,
    async prepare() {
      const [{ z }, { checkForm }] = await Promise.all([import('zod'), import('../../system/definition/form.ts')]);
      checkForm('smtp', z.strictObject({ port: z.int().min(1).max(65_535), secure: z.boolean() }).partial(), options);
      return new (await import('../../programs/servers/smtp/server.ts')).SmtpServer(options);
    },
  };
}
