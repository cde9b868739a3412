import type { Faults, Trait } from './scenario.ts';

/** A mistake that the simulation must notice. It is made in the source as that is loaded, never on disk. */
export interface PlantedFault {
  /** A file in src, a text that it has once, and what takes its place; `$&` stands for that text. */
  readonly edits: readonly (readonly [file: string, from: string, to: string])[];
  /** By default, a storm. */
  readonly faults?: Faults;
  /** Seeds that do not draw these are skipped. */
  readonly needs?: readonly (Trait | `no-${Trait}`)[];
  /** A part of the failure that counts as finding it. */
  readonly shows: string;
}

export const PLANTED_FAULTS: Readonly<Record<string, PlantedFault>> = {
  'a replacement keeps its slot': {
    edits: [['proxy/failover/server-replacement/call-replacement.ts', 'this.#run.end();', '']],
    needs: ['replacement', 'sameMedia'],
    shows: 'a call works after the healing',
  },
  'a pod without its number table gets shards and calls': {
    edits: [
      ['proxy/cluster/missing-tables.ts', 'at(pod: string): boolean {', '$& return false;'],
      ['proxy/b2bua/dispatch/locate-pod.ts', 'TABLE_WAIT_MS = 8_000', 'TABLE_WAIT_MS = 0'],
    ],
    needs: ['table', 'drainAll'],
    shows: 'no_number_table',
  },
  'a password goes to the first server again': {
    edits: [['proxy/routing/targets/challenges.ts', 'this.#open.size === 0', 'true']],
    needs: ['challenges'],
    shows: 'a password finds the server',
  },
  'a new owner goes on with the next CSeq': {
    edits: [
      ['dialog/messages/epoch-cseq.ts', 'firstCSeq(localCSeq, localCSeqEpoch, epoch, true)', 'localCSeq + 1'],
    ],
    needs: ['crash'],
    shows: 'no CSeq is used twice',
  },
  'an answered call gets no copy': {
    edits: [
      [
        'proxy/calls/call-writer.ts',
        'mesh[EDIT].put({ shard: record.shard, key: record.id, version: record.version, prompt })',
        'undefined',
      ],
    ],
    needs: ['crash'],
    shows: 'got 481',
  },
  'a changed call is not reviewed': {
    edits: [['proxy/calls/call.ts', 'this.reviewSecond !== QUEUED', 'this.reviewSecond === -1']],
    shows: 'CALL_OVERLOOKED',
  },
  'a ringing call gets no copy': {
    edits: [['proxy/calls/ringing/ringing-copies.ts', '!mesh.isReady(shard) || isInVain', 'true']],
    faults: 'crash',
    shows: 'gets a final one',
  },
  'the copy of a ringing call is never removed': {
    edits: [['proxy/calls/ringing/ringing-copies.ts', 'this.#parts.mesh.end(copy.shard, copy.key);', ';']],
    shows: 'still has a ringing copy',
  },
  'a callee is rung again without a CANCEL': {
    edits: [
      ['proxy/failover/takeover/inherited-invite.ts', 'resume(): void {', '$& return this.#startAgain();'],
    ],
    faults: 'crash',
    shows: 'a callee has one live dialog',
  },
  'a callee who has picked up is not asked': {
    edits: [['proxy/calls/ringing/pick-up-check.ts', 'isInTime && this.callee.mayHaveDialog', 'false']],
    faults: 'crash',
    shows: 'a callee who has picked up is not rung again',
  },
  'an answer does not wait for a standby': {
    edits: [
      ['proxy/calls/call-writer.ts', "this.save(call, 'answer', then);", "this.save(call, 'now', then);"],
    ],
    faults: 'none',
    shows: 'is answered, and only',
  },
  'a forwarded request is not handled again when its pod dies': {
    edits: [
      [
        'proxy/b2bua/dispatch/dispatcher.ts',
        'forwarder.leftOpenBy(pod, isBack)) {',
        "$& if (request.toTag !== '') continue;",
      ],
    ],
    faults: 'gone',
    needs: ['tcpServers', 'targetContact'],
    shows: 'got no final response (a request is answered)',
  },
  'after a change of pods, the CDR has status 503': {
    edits: [['proxy/cdr/cdr.ts', 'status: end.status,', 'status: formerPods.length > 0 ? 503 : end.status,']],
    faults: 'drain',
    shows: 'a CDR has the true status',
  },
  'held requests leave in reverse order': {
    edits: [
      [
        'proxy/b2bua/dispatch/sender-queues.ts',
        'string): void {\n    for (const entry of [...this.#entries.values()]',
        '$&.reverse()',
      ],
      ['proxy/b2bua/dispatch/sender-queues.ts', 'this.#bySender.size === 0 ||', 'true ||'],
    ],
    faults: 'gone',
    shows: 'keep their order',
  },
  'the next owner does not refuse an open re-INVITE': {
    edits: [['policy/rehoming/finish-inherited.ts', "if (kind === 'refusal') {", '$& return [];']],
    faults: 'crash',
    shows: 'got no final response',
  },
  'the next owner repeats no ACK': {
    edits: [['policy/rehoming/lost-acks.ts', 'cseq === 0 ||', 'true ||']],
    faults: 'gone',
    shows: 'every 2xx to an INVITE is acknowledged',
  },
  'a pod that wakes up takes old INVITEs for new': {
    edits: [
      [
        'proxy/calls/ringing/request-claims.ts',
        'claim(claim: RequestClaim): void {',
        '$& return claim.done(undefined);',
      ],
    ],
    needs: ['pause'],
    shows: 'a call has one CDR',
  },
  'a stalled pod counts as gone at once': {
    edits: [['proxy/cluster/stalled-pods.ts', 'podDied(pod: string): void {', '$& return;']],
    needs: ['pause'],
    shows: 'a call has one CDR',
  },
  'a request that was overtaken is not repeated': {
    edits: [['proxy/b2bua/requests/in-dialog-exchange.ts', 'MAX_SENDINGS = 4', 'MAX_SENDINGS = 0']],
    shows: 'got 500',
  },
  'a new owner re-homes nobody': {
    edits: [['proxy/calls/rehoming/call-offers.ts', 'queued.legs++;', '$& return;']],
    needs: ['crash'],
    shows: 'a live call is at its owner',
  },
  'an ended call stays in the table': {
    edits: [['proxy/calls/call-table.ts', 'return this.remove(call);', 'return true;']],
    shows: 'no pod keeps an ended call',
  },
  'an ended call still counts at its server': {
    edits: [['proxy/calls/server-calls.ts', 'discount(call: Call): void {', '$& return;']],
    needs: ['replacement'],
    shows: 'calls at servers',
  },
  'a call that has changed pods gets no CDR': {
    edits: [
      ['proxy/cdr/cdr-writer.ts', 'else this.#wait(cdr, this.#parts.siteReach.mayBeTakenOver(record));', ''],
    ],
    needs: ['crash', 'no-receiver'],
    shows: 'has 0 CDRs',
  },
  'a CDR that waits for its receiver has no copy': {
    edits: [['proxy/cdr/cdr-queue.ts', 'this.#parts.mesh.put(cdr.shard, cdr.key, 1, false)', '1']],
    needs: ['crash', 'receiver'],
    shows: 'has 0 CDRs',
  },
  'a CDR names the wrong party': {
    edits: [['proxy/cdr/cdr.ts', 'PARTIES[hangUp.by]', 'PARTIES[0]']],
    shows: 'a CDR has the true cause',
  },
  'a takeover shifts the time of the answer': {
    edits: [['dialog/messages/epoch-cseq.ts', 'record.version++;', '$& record.answeredMs += 1_000;']],
    needs: ['crash'],
    shows: 'a CDR has the true times',
  },
  'a withdrawal of consent is ignored': {
    edits: [
      [
        'proxy/failover/server-replacement/consents.ts',
        'noteConsent(replacementOf(changed, from), info);',
        '',
      ],
    ],
    needs: ['replacement', 'serverDrain'],
    shows: 'nobody is called again without consent',
  },
  'a replaced server gets no BYE': {
    edits: [['proxy/calls/leg-swap/former-legs.ts', 'options: ByeOptions): void {', '$& return;']],
    needs: ['replacement', 'serverDrain'],
    shows: 'a call is up at both ends or at none',
  },
  'the caller sees the session of a new server': {
    edits: [
      [
        'dialog/sdp/continued-session.ts',
        'followingDescription(sdp, sdpSent, continuedSession[versionKeyOf(leg)])',
        'sdp',
      ],
    ],
    needs: ['replacement', 'serverDeath'],
    shows: 'the caller sees one session',
  },
  'a caller can set the headers of the pods': {
    edits: [['dialog/messages/own-headers.ts', 'FILTER.apply(message)', 'message']],
    shows: 'no header of the pods is passed on',
  },
  'a referrer keeps its dialog': {
    edits: [
      ['proxy/b2bua/transfers/transfer-reports.ts', 'this.#parts.formerLegs.end(call, transfer.leg);', ''],
    ],
    needs: ['transfers'],
    shows: 'a transfer leaves exactly one other party',
  },
  'a new owner forgets a transfer': {
    edits: [['proxy/b2bua/transfers/services.ts', 'operations.register(referrals);', '']],
    needs: ['transfers', 'crash'],
    shows: 'a referrer gets a final NOTIFY',
  },
  'a new owner calls the party of a transfer without asking it': {
    edits: [['proxy/b2bua/transfers/inherited-party.ts', 'mayRingAgain = false;', 'mayRingAgain = true;']],
    needs: ['transfers', 'pause'],
    shows: 'nobody who has picked up is rung again',
  },
  'a new party gets only the codecs of the last answer': {
    edits: [['proxy/media/new-servers.ts', 'formats.original || formats.received', "''"]],
    needs: ['transfers'],
    shows: 'a new party is offered all codecs of the caller',
  },
  "a new party gets the referrer's hold": {
    edits: [
      ['dialog/sdp/holds.ts', 'sdp : withoutHold(sdp)', 'sdp : sdp'],
      ['proxy/b2bua/transfers/party-media.ts', 'sdp : withoutHold(sdp)', 'sdp : sdp'],
    ],
    needs: ['transfers'],
    shows: 'a transferred call has a codec and the directions that its ends want',
  },
  'a dialled leg is not billed': {
    edits: [['proxy/b2bua/transfers/dialled-legs.ts', 'else billParty(parts, record, party, end);', '']],
    needs: ['transfers'],
    shows: 'a dialled leg has a CDR',
  },
  'the consent in an INVITE is ignored': {
    edits: [['proxy/failover/server-replacement/consents.ts', 'if (ofCaller)', 'if (false)']],
    needs: ['outbound', 'replacement', 'serverDeath'],
    shows: 'a call with consent goes on',
  },
  'a call stays at a dead relay': {
    edits: [['proxy/failover/relays/media-moves.ts', '#mustMove(call: Call): boolean {', '$& return false;']],
    needs: ['relayDeath'],
    shows: 'the ends of a call hear each other',
  },
  'a pod sends to the private addresses of other sites': {
    edits: [
      ['proxy/cluster/reach/gateway-pods.ts', 'isBeyondReach(flow: Flow): boolean {', '$& return false;'],
    ],
    needs: ['sites'],
    shows: 'a stranger gets nothing',
  },
  'a bill after a failover is an hour too long, and marked as a guess': {
    edits: [
      ['proxy/cdr/cdr.ts', 'const endGuessed = end.isGuess === true', '$& || formerPods.length > 0'],
      [
        'proxy/cdr/cdr.ts',
        'timesOf(record, endMs,',
        'timesOf(record, endMs + (record.formerPods.length > 0 ? 3_600_000 : 0),',
      ],
    ],
    faults: 'crash',
    shows: 'an estimated bill is close to the truth',
  },
  'a re-home offers the callee the media port 0': {
    edits: [
      [
        'policy/rehoming/attempt.ts',
        '(inbound || record.legs[leg].sdpSent)',
        "$&.replace(/m=audio \\d+/, (line) => (leg === 1 ? 'm=audio 0' : line))",
      ],
    ],
    faults: 'crash',
    shows: 'has the media port 0',
  },
  'a re-home begins 10 s late': {
    edits: [
      [
        'proxy/calls/rehoming/rehoming.ts',
        "offers.notify({ type: 'begin' });",
        'this.#parts.runtime.wheel.set(10_000, () => { $& });',
      ],
    ],
    faults: 'gone',
    shows: 'a call is re-homed within seconds',
  },
  'a pod steps back for the firewall of any peer': {
    edits: [['proxy/failover/step-back/pod-faults.ts', "row.dependency.kind === 'pod'", 'true']],
    faults: 'none',
    needs: ['admitsSomePods'],
    shows: "one peer's habit neither harms nor moves",
  },
  'a pod knows no other pod that reaches a peer': {
    edits: [['proxy/cluster/reach/reach-table.ts', 'ReachRow): string[] {', '$& return [];']],
    faults: 'none',
    needs: ['admitsSomePods'],
    shows: 'a call connects if some pod reaches each of its peers',
  },
  'no peer has a neighbour behind its NAT': {
    edits: [
      [
        'proxy/routing/location/nat-neighbours.ts',
        'isDevice: boolean, use: Use): void {',
        '$& return use(false);',
      ],
    ],
    faults: 'crash',
    needs: ['sharesForwardedPort'],
    shows: 'no request reaches another account',
  },
  'a registered device is tried at a port of its NAT that it has not named': {
    edits: [['proxy/routing/next-hop/next-hop.ts', 'answered(true);', 'answered(false);']],
    faults: 'crash',
    needs: ['natNeighbour'],
    shows: 'no request reaches another account',
  },
  'any server of a farm counts as the peer of a call': {
    edits: [
      ['proxy/routing/next-hop/leg-paths.ts', "own.guess !== 'open' ||", 'true ||'],
      ['proxy/transactions/guessed-answers.ts', 'status === 491', 'status === 481 || $&'],
    ],
    faults: 'crash',
    needs: ['farm'],
    shows: 'no call ends on the word of a third party',
  },
  'an endpoint is offered the mirror of its own hold': {
    edits: [['dialog/sdp/own-offer.ts', '!isHeldBy(record, leg)', 'true']],
    faults: 'crash',
    needs: ['remembersDirection'],
    shows: 'left the call sendonly',
  },
  'the settings choose the profile of every offer': {
    edits: [['proxy/media/engines/rtpengine-profiles.ts', "sdp === ''", 'true']],
    faults: 'none',
    needs: ['offersOtherProfile', 'relays'],
    shows: 'left the call with RTP/AVP',
  },
  'a server that passes re-INVITEs on is re-homed by one': {
    edits: [['policy/rehoming/user-agents.ts', 'PASS_REINVITES_ON.test(leg.userAgent)', 'false']],
    faults: 'crash',
    needs: ['likeFreeSwitch'],
    shows: 'in a coupled call',
  },
  'the call file restores nothing': {
    edits: [['mesh/protocol/restore.ts', 'history }: SavedPart): void {', '$& return;']],
    needs: ['crashAll'],
    shows: 'got 481',
  },
};
