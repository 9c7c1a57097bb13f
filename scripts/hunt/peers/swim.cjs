// A member that prints how many others it knows.
const Swim = require('swim');
const me = `${require('node:os').networkInterfaces().eth0[0].address}:7`;
const all = [1, 2, 3].map((n) => `10.0.0.${n}:7`);
const swim = new Swim({
  local: { host: me },
  codec: 'json',
  interval: 500,
  joinTimeout: 500,
  pingTimeout: 100,
  pingReqTimeout: 300,
  suspectTimeout: 3000,
});
swim.bootstrap(
  all.filter((host) => host !== me),
  (error) => {
    if (error) process.exit(1);
    setInterval(() => console.log(swim.members().length), 2000);
  },
);
