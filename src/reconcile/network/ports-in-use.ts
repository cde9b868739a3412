// Firewalls, scrapers and hooks know the ports of a cluster. So a cluster that has the usual ports on its nodes keeps them, although a
// new one would get others. Its pods and its ConfigMap are the record of that, because a restore from a backup loses the status.
import { fieldIn, jsonIn } from '../../common/plain-object.ts';
import { ANNOTATIONS } from '../../schema/resources/annotations.ts';
import {
  HOST_NETWORK_PORTS,
  ownPorts,
  USUAL_PORTS,
  type OwnPorts,
} from '../../schema/resources/pod-ports.ts';
import type { SipClusterSpec } from '../../schema/resources/sip-cluster.ts';
import { SHARED_CONFIG } from '../config/config-map.ts';
import { restartHash } from '../pods/restart-hash.ts';
import type { Observed, ObservedPod } from '../views/observed.ts';
import { timeOf } from '../views/pod-view.ts';

/** The spec with the ports for the mesh, the control API and HTTP that the cluster's new pods get. */
export function withPortsInUse(spec: SipClusterSpec, observed: Observed): SipClusterSpec {
  if (!spec.hostNetwork) return spec;
  const model = modelPod(spec, observed);
  const portOf = (name: keyof OwnPorts): number => {
    const isKept = model ? hasUsualPort(model, name) : hadUsualPort(observed, name);
    return (isKept ? USUAL_PORTS : HOST_NETWORK_PORTS)[name];
  };
  const defaults = { mesh: portOf('mesh'), control: portOf('control'), http: portOf('http') };
  return { ...spec, ports: ownPorts(spec, defaults) };
}

/** The pod on its node's network whose ports count: one with the template of the spec, or else the oldest. */
function modelPod(spec: SipClusterSpec, { pods }: Observed): ObservedPod | undefined {
  const createdAtMs = ({ metadata }: ObservedPod): number => timeOf(metadata.creationTimestamp);
  const onNodes = pods
    .filter((pod) => pod.spec?.hostNetwork === true)
    .sort((one, other) => createdAtMs(one) - createdAtMs(other));
  const isCurrent = ({ metadata }: ObservedPod): boolean =>
    metadata.annotations?.[ANNOTATIONS.restartHash.key] === restartHash(spec);
  return onNodes.find(isCurrent) ?? onNodes[0];
}

function hasUsualPort({ spec }: ObservedPod, name: keyof OwnPorts): boolean {
  return (spec?.containers ?? []).some(({ env = [], ports = [] }) => {
    const offset = Number(env.find((each) => each.name === 'PORT_OFFSET')?.value);
    return ports.some((each) => each.name === name && each.containerPort === USUAL_PORTS[name] + offset);
  });
}

/** Whether a cluster that has lost all its pods had the usual port on its nodes. */
function hadUsualPort({ cluster, pods }: Observed, name: keyof OwnPorts): boolean {
  if (pods.length > 0 || cluster.accepted?.spec.hostNetwork === false) return false;
  const bind = fieldIn(fieldIn(jsonIn(cluster.configMap?.data[SHARED_CONFIG] ?? '{}'), name), 'bind');
  return typeof bind === 'string' && bind.endsWith(`:${USUAL_PORTS[name]}`);
}
