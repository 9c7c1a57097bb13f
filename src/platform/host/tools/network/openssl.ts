import { type Certificate, certificateText, parseCertificate } from '../../certificate.ts';
import { failed, ok, readingInput } from '../../command.ts';
import { reachesPort } from '../../host-fleet.ts';
import { fail, gap, lines, suite, tool } from '../../tool.ts';
import { ctimeText } from '../../wall-time.ts';

const dateText = (unixMs: number): string => `${ctimeText(unixMs).slice(4)} GMT`;
const nameText = (name: string): string => name.replaceAll('=', ' = ');
const alternatives = ({ names }: Certificate): string[] => [
  'X509v3 Subject Alternative Name: ',
  `    ${names.map((name) => `DNS:${name}`).join(', ')}`,
];

function details(certificate: Certificate): string[] {
  return [
    'Certificate:',
    '    Data:',
    `        Issuer: ${nameText(certificate.issuer)}`,
    '        Validity',
    `            Not Before: ${dateText(certificate.fromMs)}`,
    `            Not After : ${dateText(certificate.untilMs)}`,
    `        Subject: CN = ${certificate.names[0]}`,
    '        X509v3 extensions:',
    ...alternatives(certificate).map((line) => `            ${line}`),
  ];
}

const x509 = tool(
  {
    name: 'openssl x509',
    about: 'Names, issuer and validity of a certificate; it has no key and no signature.',
    options: '-in= -noout -text -subject -issuer -startdate -enddate -dates -ext= -checkend=',
  },
  ({ args, stdin, readFile, nowMs }) => {
    if (args.list('-ext').some((name) => name !== 'subjectAltName')) gap(args, `the extension ${args.text('-ext')}`);
    const seconds = args.number('-checkend');
    const path = args.text('-in');
    const text = path === undefined ? stdin : readFile(path);
    const certificate = parseCertificate(text ?? '');
    if (certificate === null) {
      return failed(
        1,
        `Could not ${text === null ? 'open file or uri for loading' : 'read'} certificate from ${path ?? '<stdin>'}\nUnable to load certificate\n`,
      );
    }
    const [from, to] = [`notBefore=${dateText(certificate.fromMs)}`, `notAfter=${dateText(certificate.untilMs)}`];
    const parts = new Map([
      ['-text', details(certificate)],
      ['-subject', [`subject=CN = ${certificate.names[0]}`]],
      ['-issuer', [`issuer=${nameText(certificate.issuer)}`]],
      ['-startdate', [from]],
      ['-enddate', [to]],
      ['-dates', [from, to]],
      ['-ext', alternatives(certificate)],
    ]);
    const shown = lines(args.inOrder().flatMap((option) => parts.get(option) ?? []));
    if (seconds === undefined) return ok(args.has('-noout') ? shown : shown + text);
    const expires = certificate.untilMs <= nowMs() + seconds * 1_000;
    return { ...ok(`${shown}Certificate will ${expires ? '' : 'not '}expire\n`), code: expires ? 1 : 0 };
  },
);

const rand = tool(
  { name: 'openssl rand', about: 'Random bytes of the run.', options: '-hex -base64', operands: 'COUNT' },
  ({ args, onHost }) => {
    const count = /^\d{1,4}$/.exec(args.operands[0] ?? '')?.[0] ?? gap(args, 'this count');
    const encode = args.has('-hex')
      ? "od -An -vtx1 | tr -d ' \\n'; echo"
      : args.has('-base64')
        ? 'base64 -w 64'
        : 'cat';
    return { ...ok(''), exec: { host: onHost, argv: ['sh', '-c', `head -c ${count} /dev/urandom | ${encode}`] } };
  },
);

const client = tool(
  {
    name: 'openssl s_client',
    about: "Prints a server's certificate, and closes.",
    options: '-connect=! -servername= -showcerts',
  },
  ({ args, fleet, machine, onHost, mayDiffer }) => {
    const [name = '', port = '4433'] = (args.text('-connect') ?? '').split(':');
    const to = fleet.machineOf(name, onHost) ?? fail(1, `${name}: Name or service not known`);
    if (!reachesPort(fleet, machine, to, Number(port)) || !fleet.listens(to, Number(port)))
      fail(1, 'connect: Connection refused');
    const certificate =
      fleet.certificate?.(to, Number(port)) ?? fail(1, 'error:0A00010B:SSL routines::wrong version number');
    mayDiffer?.('openssl s_client, which prints only the certificate here,');
    return ok(certificateText(certificate));
  },
);

export const openssl = readingInput(
  suite('openssl', '', [
    ['x509', x509],
    ['rand', rand],
    ['s_client', client],
  ]),
  (argv) => argv[0] === 'x509' && !argv.includes('-in') && !argv.includes('--help'),
);
