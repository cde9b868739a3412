import { Candidates } from './candidates.ts';
import { Claims } from './claims.ts';
import type { MeshCore } from './core.ts';
import { DesiredStandbys } from './desired-standbys.ts';
import { Directory } from './directory.ts';
import { Evidence } from './evidence.ts';
import { Membership } from './membership.ts';
import type { MeshOptions } from './options.ts';
import { Ownership, type ShardParts } from './ownership.ts';
import { Prober } from './prober.ts';
import { Repairs } from './repair.ts';
import { ReplicationStreams } from './replication-stream.ts';
import { Roster } from './roster.ts';
import { SiteWaits } from './site-waits.ts';
import { SiteLists } from './site-lists.ts';
import { Standby } from './standby.ts';
import { Voter } from './voter.ts';
import { decodeVoterFile } from './voter-file.ts';
import { VoterMemory } from './voter-memory.ts';

/** The parts of one member of the mesh. */
export interface MeshParts extends ShardParts {
  readonly claims: Claims;
  readonly desired: DesiredStandbys;
  readonly directory: Directory;
  readonly lists: SiteLists | undefined;
  readonly membership: Membership;
  readonly prober: Prober;
  readonly standby: Standby;
  readonly streams: ReplicationStreams;
  voter: Voter;
}

/** Builds the parts, with what the files say. */
export function newMeshParts(
  core: MeshCore,
  voterFile: Uint8Array | undefined,
  siteLists: MeshOptions['siteLists'],
): MeshParts {
  const stored = voterFile && decodeVoterFile(voterFile);
  if (voterFile !== undefined && stored === undefined)
    core.note(
      'voter-file-damaged',
      { pod: core.pod },
      'voter file is damaged; this pod starts as a new voter',
    );
  const evidence = new Evidence(core);
  const memory = new VoterMemory(core, stored);
  const directory = new Directory(core, (pod) => {
    streams.disconnected(pod);
    roster.removePeer(pod);
  });
  const roster: Roster = new Roster({ core, memory, directory }, stored);
  const repairs = new Repairs(core);
  const waits = new SiteWaits({ core, evidence, roster });
  const ownership = new Ownership({ core, evidence, roster, memory, repairs, waits });
  const candidates = new Candidates(core, evidence, waits);
  const base = { core, evidence, memory, ownership, repairs, roster, waits };
  const voter = new Voter({ ...base, candidates });
  const prober = new Prober(base);
  const membership = new Membership({ ...base, prober });
  const claims = new Claims({ ...base, candidates, voter });
  const desired = new DesiredStandbys(core, evidence, directory);
  const streams: ReplicationStreams = new ReplicationStreams(core, evidence, repairs, desired);
  const standby = new Standby(core, ownership, memory);
  const lists = siteLists && new SiteLists({ core, directory, evidence, roster }, siteLists.file);
  return { ...base, claims, desired, directory, lists, membership, prober, standby, streams, voter };
}
