# A second set for tests/cluster, written without reading the rules. Format: valid-edits.yaml.
- base: &deploy
    apiVersion: apps/v1
    kind: Deployment
    spec:
      replicas: 2
      selector: &selector {matchLabels: {app: web}}
      template: &template
        metadata: {labels: {app: web, tier: front}}
        spec:
          containers:
          - name: web
            image: web:1
            ports: [{name: http, containerPort: 80}]
            env: [{name: MODE}]
            resources: {requests: {cpu: 100m, memory: 64Mi}, limits: {cpu: 2, memory: 1Gi}}
            livenessProbe: {httpGet: {port: http}}
            volumeMounts: [{name: data, mountPath: /data}]
          volumes: [{name: data, emptyDir: {}}, {name: spare, persistentVolumeClaim: {claimName: c}}]
  at: spec.template.spec.containers.0
  edits:
  - {resources.requests.cpu: 1.5}
  - {resources.limits.cpu: 500m}
  - {resources.requests.memory: 0.5Gi}
  - {resources.limits.memory: 512M}
  - {resources.limits.hugepages-2Mi: 4Mi}
  - {resources.requests: null, resources.limits.cpu: null, resources.limits.memory: null}
  - {env.0.value: fast}
  - {env.0.valueFrom: {fieldRef: {fieldPath: metadata.name}}}
  - {env.0.valueFrom: {secretKeyRef: {name: s, key: k}}}
  - {ports.+: {name: metrics, containerPort: 9090}}
  - {ports.+: {name: metrics, containerPort: 9797, hostPort: 80}}
  - {ports.0.name: metrics, ports.0.hostPort: 80}
  - {livenessProbe: {grpc: {port: 80}}}
  - {livenessProbe: {exec: {command: [ok]}}}
  - {lifecycle.preStop.sleep.seconds: 20}
  - {lifecycle.preStop.exec.command: [stop]}
  - {securityContext.privileged: true}
  - {securityContext.allowPrivilegeEscalation: false}
  - {securityContext.capabilities.add: [CAP_SYS_ADMIN]}
  - {volumeMounts.0.subPath: a}
  - {volumeMounts.0.subPathExpr: $(MODE)}
  - {volumeMounts.0.mountPath: /var}
  - {volumeMounts.+: {name: spare, mountPath: /var}}
  - {volumeDevices: [{name: spare, devicePath: /var}]}
  - {volumeMounts.0.readOnly: true, volumeMounts.0.recursiveReadOnly: Enabled}
  - {volumeMounts.0.mountPropagation: HostToContainer}
- base: *deploy
  at: spec.template.spec
  edits:
  - {hostNetwork: true}
  - {hostPID: true}
  - {hostUsers: false}
  - {shareProcessNamespace: true}
  - {containers.0.ports.0.hostPort: 8080}
  - {containers.+: {name: proxy, image: p, ports: [{containerPort: 8080, hostPort: 8080}]}}
  - {initContainers: [{name: proxy, image: p, restartPolicy: Always}]}
  - {terminationGracePeriodSeconds: 5}
  - {containers.0.lifecycle.preStop.sleep.seconds: 20}
  - {os.name: windows}
  - {os.name: linux}
  - {securityContext.fsGroup: 1}
  - {containers.0.securityContext.windowsOptions.runAsUserName: u}
  - {volumes.1: null}
  - {volumes.1: {name: spare, emptyDir: {}}}
  - {containers.0.volumeDevices: [{name: spare, devicePath: /dev/x}]}
  - {containers.0.volumeMounts.+: {name: spare, mountPath: /x}}
  - {resources: {limits: {cpu: 2}, requests: {cpu: 200m}}}
  - {containers.0.resources.limits.cpu: 4}
  - {containers.0.resources.requests.cpu: 1}
  - {dnsPolicy: None, dnsConfig.nameservers: [192.0.2.1, 192.0.2.2]}
  - {dnsConfig.nameservers: [192.0.2.3, 192.0.2.4]}
- base: *deploy
  at: spec
  edits:
  - {strategy.type: Recreate}
  - {strategy.rollingUpdate.maxSurge: 0%}
  - {strategy.rollingUpdate.maxUnavailable: 0}
  - {minReadySeconds: 120}
  - {progressDeadlineSeconds: 120}
  - {selector.matchLabels.tier: front}
  - {selector.matchExpressions: [{key: tier, operator: In, values: [front]}]}
  - {selector.matchExpressions: []}
  - {template.metadata.labels.tier: back}
- base: {apiVersion: v1, kind: Service, spec: {type: LoadBalancer, selector: {app: web}, ports: [{port: 80}]}}
  at: spec
  edits:
  - {type: null}
  - {type: NodePort}
  - {type: ClusterIP, clusterIP: None}
  - {type: ExternalName, externalName: db.example}
  - {externalTrafficPolicy: Local}
  - {externalTrafficPolicy: Local, healthCheckNodePort: 30011}
  - {loadBalancerClass: example.com/lb}
  - {loadBalancerSourceRanges: [192.0.2.0/24]}
  - {allocateLoadBalancerNodePorts: false}
  - {ports.0.nodePort: 30012}
  - {ports.0.port: 443}
  - {ports.0.name: http, ports.+: {name: https, port: 443}}
  - {ipFamilyPolicy: SingleStack}
  - {sessionAffinity: ClientIP}
- base: {apiVersion: apps/v1, kind: StatefulSet, spec: {serviceName: web, selector: *selector, template: *template, volumeClaimTemplates: [{metadata: {name: db}, spec: &claim {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}]}}
  at: spec
  edits:
  - {volumeClaimTemplates.0.spec.resources.requests.storage: 1024Mi}
  - {volumeClaimTemplates.0.metadata.labels.version: v2}
  - {volumeClaimTemplates.0.kind: PersistentVolumeClaim, volumeClaimTemplates.0.apiVersion: v1, volumeClaimTemplates.0.spec.volumeMode: Filesystem}
  - {volumeClaimTemplates.0.spec.storageClassName: ""}
  - {podManagementPolicy: OrderedReady}
  - {revisionHistoryLimit: 3}
  - {updateStrategy.type: OnDelete}
  - {updateStrategy.rollingUpdate.partition: 1}
- base: &job {apiVersion: batch/v1, kind: Job, spec: {completions: 2, parallelism: 2, template: {spec: {restartPolicy: Never, containers: [{name: run, image: "run:1"}]}}}}
  at: spec
  edits:
  - {template.spec.containers.0.image: "run:2"}
  - {template.spec.containers.0.imagePullPolicy: IfNotPresent}
  - {template.spec.dnsPolicy: ClusterFirst, template.spec.hostNetwork: false, template.spec.securityContext: {}}
  - {template.spec.automountServiceAccountToken: false}
  - {backoffLimit: 1}
  - {completionMode: Indexed}
  - {completions: 3, parallelism: 3}
  - {suspend: true}
  - {template.spec.nodeSelector.disk: ssd}
- base: {apiVersion: batch/v1, kind: CronJob, spec: {schedule: "@daily", jobTemplate: {spec: {completionMode: Indexed, completions: 4, template: {spec: {restartPolicy: Never, containers: [{name: run, image: run}]}}}}}}
  at: spec.jobTemplate.spec
  edits:
  - {template.spec.restartPolicy: OnFailure}
  - {podFailurePolicy.rules: [{action: FailJob, onExitCodes: {containerName: run, operator: In, values: [1]}}]}
  - {template.spec.containers.0.name: main}
  - {podReplacementPolicy: TerminatingOrFailed}
  - {backoffLimitPerIndex: 1, maxFailedIndexes: 3}
  - {completions: 2}
  - {completionMode: null}
  - {successPolicy.rules: [{succeededCount: 3}]}
- base: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}, maxReplicas: 9, metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 50}}}]}}
  at: spec
  edits:
  - {minReplicas: 5}
  - {maxReplicas: 4}
  - {metrics.0.resource.target.averageUtilization: 80}
  - {metrics.0.resource.target: {type: AverageValue, averageValue: 1}}
- base: {apiVersion: v1, kind: Secret, data: {a: YQ==}}
  edits:
  - {immutable: true}
  - {type: Opaque}
  - {type: example.com/own}
  - {data: null, stringData.a: a}
  - {stringData.b: b}
- base: {apiVersion: networking.k8s.io/v1, kind: Ingress, spec: {rules: [{http: {paths: [{path: /, pathType: ImplementationSpecific, backend: {service: {name: web, port: {number: 80}}}}]}}]}}
  edits:
  - {spec.ingressClassName: nginx}
  - {metadata.annotations: {kubernetes.io/ingress.class: traefik}}
  - {spec.rules.0.http.paths.0.pathType: Prefix}
  - {spec.rules.0.http.paths.0.path: null}
  - {spec.rules.0.http.paths.0.backend.service.port: {name: http}}
  - {spec.rules.0.http.paths.0.backend.service.port.number: 81}
- base: {apiVersion: v1, kind: LimitRange, spec: {limits: [{type: Container, max: {cpu: 4}, default: {cpu: 1}, defaultRequest: {cpu: 200m}}]}}
  at: spec.limits.0
  edits:
  - {max.cpu: 2}
  - {default.cpu: 3}
  - {default.cpu: 300m}
  - {defaultRequest.cpu: 500m}
- base: {apiVersion: v1, kind: PersistentVolumeClaim, spec: *claim}
  at: spec
  edits:
  - {storageClassName: fast}
  - {accessModes: [ReadWriteOncePod]}
  - {resources.requests.storage: 500Mi}
  - {volumeMode: Filesystem}
  - {volumeName: disk}
- base: &daemon
    apiVersion: apps/v1
    kind: DaemonSet
    spec:
      selector: {matchLabels: {app: agent}}
      template:
        metadata: {labels: {app: agent}}
        spec:
          hostNetwork: true
          terminationGracePeriodSeconds: 60
          tolerations: [{key: edge, effect: NoExecute}]
          securityContext: {seccompProfile: {type: Localhost, localhostProfile: a}}
          topologySpreadConstraints: [{maxSkew: 1, topologyKey: zone, whenUnsatisfiable: DoNotSchedule, labelSelector: {matchLabels: {app: agent}}}]
          initContainers: [{name: logs, image: logs, restartPolicy: Always}]
          containers:
          - name: agent
            image: agent
            ports: [{name: http, containerPort: 9100}]
            securityContext: {privileged: true}
            volumeMounts: [{name: root, mountPath: /host, readOnly: true}]
          volumes: [{name: root, hostPath: {path: /}}, {name: all, projected: {sources: [{secret: {name: a, items: [{key: a, path: a}]}}]}}]
  at: spec.template.spec
  edits:
  - {tolerations.0.operator: Exists}
  - {tolerations.0.value: "yes"}
  - {tolerations.0.tolerationSeconds: 5}
  - {tolerations.0.effect: NoSchedule}
  - {securityContext.seccompProfile: {type: RuntimeDefault}}
  - {securityContext.seccompProfile.localhostProfile: b}
  - {topologySpreadConstraints.0.minDomains: 2}
  - {topologySpreadConstraints.0.whenUnsatisfiable: ScheduleAnyway}
  - {initContainers.0.restartPolicy: null}
  - {initContainers.0.startupProbe.tcpSocket.port: 1}
  - {containers.0.ports.0.hostPort: 9100}
  - {containers.0.ports.0.containerPort: 9101}
  - {containers.0.securityContext.privileged: false}
  - {containers.0.volumeMounts.0.mountPropagation: Bidirectional}
  - {containers.0.volumeMounts.0.readOnly: null}
  - {containers.0.volumeMounts.0.recursiveReadOnly: IfPossible}
  - {terminationGracePeriodSeconds: null}
  - {containers.0.lifecycle.preStop.sleep.seconds: 45}
  - {containers.0.resources.requests.ephemeral-storage: 2Gi}
  - {containers.0.resources.limits.ephemeral-storage: 1e9}
  - {volumes.0: {name: root, emptyDir: {}}}
  - {volumes.0: {name: root, nfs: {server: s, path: /}}}
  - {volumes.1.projected.sources.0.secret.items.0.path: b}
  - {volumes.1.projected.sources.+: {configMap: {name: b, items: [{key: b, path: b}]}}}
- base: *daemon
  at: spec
  with: {updateStrategy.rollingUpdate.maxUnavailable: 1}
  edits:
  - {updateStrategy.rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}
  - {updateStrategy.rollingUpdate.maxUnavailable: 10%}
  - {updateStrategy.type: OnDelete}
  - {selector.matchLabels.app: node, template.metadata.labels.app: node}
- base: {apiVersion: v1, kind: Service, spec: {type: NodePort, ports: [{name: dns, port: 53, protocol: UDP}, {name: http, port: 80}]}}
  at: spec
  edits:
  - {ports.0.protocol: TCP}
  - {ports.+: {name: tcp, port: 53}}
  - {ports.1.name: tcp}
  - {ports.1.nodePort: 30020}
  - {ports.+: {name: admin, port: 81, nodePort: 30020}}
  - {ports: [{port: 80}]}
  - {type: ClusterIP}
  - {clusterIP: 127.77.0.20}
  - {externalTrafficPolicy: Cluster}
- base: {apiVersion: policy/v1, kind: PodDisruptionBudget, spec: {selector: {matchExpressions: [{key: a, operator: In, values: [a, b]}]}}}
  at: spec
  edits:
  - {minAvailable: 50%}
  - {maxUnavailable: 0}
  - {selector.matchExpressions.0.values: [a]}
  - {selector.matchExpressions.0.values: [""]}
  - {selector.matchExpressions.0.values: [b]}
  - {selector.matchExpressions.0: {key: a, operator: Exists}}
- base: {apiVersion: v1, kind: ConfigMap, data: {a: a}}
  edits:
  - {immutable: true}
  - {immutable: false}
  - {data.b: ""}
  - {binaryData.b: Yg==}
  - {metadata.labels.a: b}
- base: {apiVersion: storage.k8s.io/v1, kind: StorageClass, provisioner: example.com/disk}
  edits:
  - {reclaimPolicy: Delete}
  - {parameters.type: ssd}
  - {allowVolumeExpansion: true}
  - {volumeBindingMode: WaitForFirstConsumer}
- base: {apiVersion: rbac.authorization.k8s.io/v1, kind: RoleBinding, roleRef: {kind: Role, name: a}, subjects: [{kind: User, name: a}]}
  edits:
  - {roleRef.apiGroup: rbac.authorization.k8s.io}
  - {roleRef.kind: ClusterRole}
  - {subjects.0.kind: ServiceAccount}
  - {subjects.0.apiGroup: rbac.authorization.k8s.io}
