// A voice agent whose calls go on at another one when it dies or drains (docs/configure/pbxs-and-voice-agents.md#voice-agents).
// Start it with: node agent.mjs [ADDRESS [FOLDER]]
// Agents keep their conversations in a shared FOLDER, or else in the keys that they give Rehome. Each step of a conversation is a tone,
// and lasts STEP_SECONDS. With CALL=URI, the agent places a call when it starts. With DESK=URI, it hands each call there after the last step.
import { mkdirSync } from 'node:fs';
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { inFolder, inKey } from './conversation.mjs';
import { callTo, listen } from './sip.mjs';

const [address = process.env.POD_IP ?? '127.0.0.2', folder] = process.argv.slice(2);
const HEALTH_PORT = 8080;
const STEP_MS = 1000 * Number(process.env.STEP_SECONDS ?? 3);
const RETRY_MS = 500;
const { CALL, DESK } = process.env;

// The last step goes on until the caller hangs up.
const STEPS = [
  { name: 'greeting', hertz: 400 },
  { name: 'order', hertz: 500 },
  { name: 'address', hertz: 667 },
  { name: 'payment', hertz: 800, onlyOnce: true },
  { name: 'goodbye', hertz: 1000 },
];

async function converse(call, isOutbound = false) {
  const given = call.header('X-Rehome-State');
  const conversation = folder ? inFolder(folder, given) : inKey(given);
  const { key, load, save } = conversation;
  const attempt = given ? Number(call.header('X-Rehome-Attempt')) : 0;
  const found = given ? load() : { step: 0, attempt: -1 };
  // A 6xx tells Rehome not to try other agents.
  if (!STEPS[found?.step] || found.finished || !(attempt > found.attempt)) return call.refuse('603 Decline');
  save({ step: found.step, attempt });

  // Two agents may have the call for a moment. The higher attempt wins.
  const isMine = () => load()?.attempt === attempt;
  call.onEnd = (reason) => {
    // Without a BYE, or with cause 200, the call goes on elsewhere, maybe at the agent that had it before.
    const goesOn = reason === undefined || /cause=200\b/.test(reason);
    if (isMine()) save(goesOn ? { attempt: found.attempt } : { finished: true });
  };
  // The key in the INVITE or the 200 is the consent to be replaced.
  await call[isOutbound ? 'place' : 'accept']({ 'X-Rehome-State': key() });
  while (call.isUp) {
    if (isMine()) await takeStep(call, conversation);
    else await sleep(RETRY_MS);
  }
}

async function takeStep(call, { id, key, load, save }) {
  const formerKey = key();
  const { step, attempt } = load();
  const { name, hertz, onlyOnce } = STEPS[step];
  // Another agent would repeat this step, so no other one may get the call from here on.
  if (onlyOnce && !(await tellRehome(call, ''))) return;
  console.log(`${id} ${name}`);
  call.play(hertz);
  await sleep(STEP_MS);
  if (load()?.attempt === attempt) save({ step: Math.min(step + 1, STEPS.length - 1) });
  if (onlyOnce || key() !== formerKey) await tellRehome(call, key());
  // If nobody picks up, the agent still has the call, and tries again.
  if (DESK && step === STEPS.length - 1 && call.isUp && (await call.transfer(DESK)))
    save({ finished: true, attempt: -1 });
}

// Only a 200 counts. A pod may answer 500, or die before it answers.
async function tellRehome(call, state) {
  while (call.isUp) {
    if ((await call.request('INFO', { 'X-Rehome-State': state })) === 200) return true;
    await sleep(RETRY_MS);
  }
  return false;
}

if (folder) mkdirSync(folder, { recursive: true });
const calls = await listen(address, converse);
createServer((request, response) => response.writeHead(request.url === '/healthz' ? 200 : 404).end())
  .on('error', (error) => console.error(`no /healthz: ${error.message}`))
  .listen(HEALTH_PORT, address);
console.log(`listening on ${address}:5060`);
if (CALL) void converse(callTo(CALL), true);

// A BYE would end the call for the caller, too. So the agent waits until Rehome has taken its calls away.
process.on('SIGTERM', async () => {
  while (calls.size > 0) await Promise.all([...calls.values()].map((call) => call.untilGone()));
  process.exit(0);
});
