# Edits that the API server accepts one at a time. tests/cluster merges pairs from the same topic.
# `with` prepares `base`; its paths and those of `edits` are relative to `at`.
- base: &deployment
    apiVersion: apps/v1
    kind: Deployment
    spec: &workload
      selector: {matchLabels: {app: web}}
      template: &template
        metadata: {labels: {app: web, tier: front}}
        spec: &pod
          containers:
          - name: web
            image: web:1
            ports: [{name: http, containerPort: 80}]
            env: [{name: MODE}]
            volumeMounts: [{name: data, mountPath: /data}]
            resources: {requests: {cpu: 100m, memory: 128Mi}, limits: {cpu: "1", memory: 1Gi}}
          volumes: [{name: data, emptyDir: {}}, {name: spare}]
  at: spec
  with: {strategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 1}}}
  edits:
  - {replicas: 3}
  - {selector.matchLabels.tier: front}
  - {selector.matchExpressions: [{key: canary, operator: DoesNotExist}]}
  - {template.metadata.labels.canary: "yes"}
  - {template.metadata.labels.tier: back}
  - {template.metadata.labels.tier: null}
  - {strategy: {type: Recreate}}
  - {strategy.rollingUpdate.maxSurge: 0}
  - {strategy.rollingUpdate.maxUnavailable: 0%}
  - {minReadySeconds: 120}
  - {progressDeadlineSeconds: 120}
- base: *deployment
  at: spec.template.spec.containers.0
  edits:
  - {resources.requests.cpu: 800m}
  - {resources.limits.cpu: 0.5}
  - {resources.requests.memory: 512Mi}
  - {resources.limits.memory: 0.5Gi}
  - {resources.limits.memory: 512M}
  - {resources.limits: null}
  - {resources.requests.ephemeral-storage: 2Gi}
  - {resources.limits.ephemeral-storage: 1Gi}
  - {resources.requests.hugepages-2Mi: 4Mi, resources.limits.hugepages-2Mi: 4Mi}
- base: *deployment
  at: spec.template.spec.containers.0
  edits:
  - {securityContext.privileged: true}
  - {securityContext.allowPrivilegeEscalation: false}
  - {securityContext.capabilities.add: [CAP_SYS_ADMIN]}
  - {securityContext.capabilities.add: [SYS_ADMIN]}
  - {securityContext.runAsNonRoot: true}
  - {securityContext.runAsUser: 0}
  - {securityContext.seccompProfile: {type: RuntimeDefault}}
  - {securityContext.seccompProfile: {type: Localhost, localhostProfile: a.json}}
- base: *deployment
  at: spec.template.spec.containers.0
  edits:
  - {env.0.value: fast}
  - {env.0.valueFrom: {secretKeyRef: {name: a, key: b}}}
  - {env.0.valueFrom: {fieldRef: {fieldPath: metadata.name}}}
  - {livenessProbe: {httpGet: {port: 80}}}
  - {livenessProbe: {exec: {command: [ls]}}}
  - {ports.+: {name: metrics, containerPort: 9090}}
  - {ports.+: {name: metrics, containerPort: 9091}}
  - {ports.0.name: metrics}
- base: *deployment
  at: spec.template.spec
  with: {containers.0.securityContext.privileged: true, containers.0.volumeMounts.0.readOnly: true}
  edits:
  - {containers.0.volumeMounts.0.subPath: a}
  - {containers.0.volumeMounts.0.subPathExpr: $(MODE)}
  - {containers.0.volumeMounts.0.mountPropagation: Bidirectional}
  - {containers.0.volumeMounts.0.recursiveReadOnly: Enabled}
  - {containers.0.volumeMounts.0.readOnly: false}
  - {containers.0.securityContext: null}
  - {containers.0.volumeMounts.0.mountPath: /cache}
  - {containers.0.volumeMounts.+: {name: spare, mountPath: /cache}}
  - {volumes.1: null}
  - {volumes.1.configMap: {name: a}}
  - {volumes.1.persistentVolumeClaim: {claimName: a}, containers.0.volumeDevices: [{name: spare, devicePath: /cache}]}
- base: *deployment
  at: spec.template.spec
  edits:
  - {hostNetwork: true}
  - {hostPID: true}
  - {hostIPC: true}
  - {hostUsers: false}
  - {shareProcessNamespace: true}
  - {os: {name: windows}}
  - {securityContext.runAsUser: 1000}
  - {securityContext.sysctls: [{name: net.core.somaxconn, value: "1024"}]}
  - {securityContext.sysctls: [{name: kernel.shm_rmid_forced, value: "1"}]}
  - {containers.0.ports.0.hostPort: 8080}
  - {containers.+: {name: proxy, image: proxy, ports: [{containerPort: 8080, hostPort: 8080}]}}
  - {initContainers: [{name: proxy, image: setup}]}
- base: *deployment
  at: spec.template.spec
  with: {dnsConfig.nameservers: [192.0.2.1], initContainers: [{name: side, image: a, restartPolicy: Always}]}
  edits:
  - {dnsPolicy: None}
  - {dnsConfig: null}
  - {initContainers.0.restartPolicy: null}
  - {initContainers.0.startupProbe: {tcpSocket: {port: 1}}}
  - {containers.0.lifecycle.preStop.sleep.seconds: 20}
  - {terminationGracePeriodSeconds: 10}
  - {resources: {limits: {cpu: "1"}, requests: {cpu: 200m}}}
  - {containers.0.resources.limits.cpu: "2"}
  - {containers.0.resources.requests.cpu: 300m}
- base: *deployment
  at: spec.template.spec
  with:
    tolerations: [{key: a, effect: NoExecute}]
    topologySpreadConstraints: [{maxSkew: 1, topologyKey: zone, whenUnsatisfiable: DoNotSchedule}]
  edits:
  - {tolerations.0.operator: Exists}
  - {tolerations.0.value: b}
  - {tolerations.0.tolerationSeconds: 0}
  - {tolerations.0.effect: NoSchedule}
  - {topologySpreadConstraints.0.minDomains: 2}
  - {topologySpreadConstraints.0.whenUnsatisfiable: ScheduleAnyway}
- base: {apiVersion: apps/v1, kind: DaemonSet, spec: *workload}
  at: spec
  with: {updateStrategy.rollingUpdate.maxUnavailable: 1}
  edits:
  - {updateStrategy.rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}
  - {updateStrategy.rollingUpdate.maxUnavailable: 10%}
  - {updateStrategy.type: OnDelete}
  - {selector.matchLabels.tier: front}
- base: {apiVersion: apps/v1, kind: StatefulSet, spec: *workload}
  at: spec
  with:
    serviceName: web
    updateStrategy.type: RollingUpdate
    volumeClaimTemplates:
    - metadata: {name: db}
      spec: &claim {accessModes: [ReadWriteOnce], resources: {requests: {storage: 2Gi}}}
  edits:
  - {serviceName: headless}
  - {podManagementPolicy: Parallel}
  - {podManagementPolicy: OrderedReady}
  - {revisionHistoryLimit: 3}
  - {volumeClaimTemplates.0.spec.resources.requests.storage: 2048Mi}
  - {volumeClaimTemplates.0.spec.resources.requests.storage: 5Gi}
  - {volumeClaimTemplates.0.spec.volumeMode: Filesystem, volumeClaimTemplates.0.kind: PersistentVolumeClaim}
  - {volumeClaimTemplates.0.metadata.labels: {version: "2"}}
  - {template.spec.containers.0.volumeMounts.+: {name: db, mountPath: /db}}
  - {updateStrategy.type: OnDelete}
  - {updateStrategy.rollingUpdate.partition: 1}
- base: {apiVersion: batch/v1, kind: Job, spec: {template: *template, completions: 2}}
  at: spec
  with: {template.spec.restartPolicy: Never}
  edits:
  - {template.spec.containers.0.image: "web:2"}
  - {template.spec.containers.0.imagePullPolicy: IfNotPresent, template.spec.dnsPolicy: ClusterFirst}
  - {template.spec.containers.0.ports.0.protocol: TCP, template.spec.securityContext: {}}
  - {template.metadata.labels.tier: back}
  - {completions: 3}
  - {parallelism: 2}
  - {backoffLimit: 1}
  - {completionMode: Indexed}
  - {completionMode: NonIndexed}
- base: {apiVersion: batch/v1, kind: CronJob, spec: {schedule: "@daily", jobTemplate: {spec: {template: *template}}}}
  at: spec.jobTemplate.spec
  with: {template.spec.restartPolicy: Never, completionMode: Indexed, completions: 5}
  edits:
  - {template.spec.restartPolicy: OnFailure}
  - {podFailurePolicy.rules: [{action: FailJob, onExitCodes: {containerName: web, operator: In, values: [1]}}]}
  - {template.spec.containers.0.name: main}
  - {podReplacementPolicy: TerminatingOrFailed}
  - {completionMode: null}
  - {completions: 2}
  - {backoffLimitPerIndex: 1, maxFailedIndexes: 3}
  - {successPolicy.rules: [{succeededCount: 4}]}
- base: {apiVersion: v1, kind: Pod, spec: *pod}
  at: spec
  edits:
  - {containers.0.image: "web:2"}
  - {containers.0.env.0.value: a}
  - {restartPolicy: Always}
  - {activeDeadlineSeconds: 60}
  - {nodeSelector: {disk: ssd}}
- base: &service {apiVersion: v1, kind: Service, spec: {selector: {app: web}, ports: [{name: http, port: 80}]}}
  at: spec
  with: {type: LoadBalancer}
  edits:
  - {type: ClusterIP}
  - {type: null}
  - {type: NodePort}
  - {type: ExternalName, externalName: example.com}
  - {ports.0.nodePort: 30080}
  - {externalTrafficPolicy: Local}
  - {loadBalancerSourceRanges: [192.0.2.0/24]}
  - {loadBalancerClass: example.com/lb}
  - {loadBalancerIP: 192.0.2.1}
  - {allocateLoadBalancerNodePorts: false}
  - {ipFamilyPolicy: SingleStack}
- base: *service
  at: spec
  with: {sessionAffinity: ClientIP}
  edits:
  - {clusterIP: None}
  - {type: NodePort}
  - {ports.0.name: null}
  - {ports.0.port: 443}
  - {ports.+: {name: https, port: 443}}
  - {ports.+: {name: https, port: 8443}}
  - {ports.+: {name: quic, port: 443, protocol: UDP}}
  - {sessionAffinity: None}
  - {sessionAffinityConfig.clientIP.timeoutSeconds: 60}
- base:
    apiVersion: autoscaling/v2
    kind: HorizontalPodAutoscaler
    spec:
      scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
      maxReplicas: 10
      metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 50}}}]
  at: spec
  edits:
  - {minReplicas: 5}
  - {maxReplicas: 5}
  - {maxReplicas: 3}
  - {metrics.0.resource.target.averageUtilization: 70}
  - {metrics.0.resource.target: {type: AverageValue, averageValue: "1"}}
- base: {apiVersion: policy/v1, kind: PodDisruptionBudget, spec: {selector: {matchExpressions: [{key: a, operator: In, values: [b, c]}]}}}
  at: spec
  edits:
  - {minAvailable: 1}
  - {maxUnavailable: 0}
  - {selector.matchExpressions.0.values: [b]}
  - {selector.matchExpressions.0.values: [c]}
  - {selector.matchExpressions.0: {key: a, operator: Exists}}
- base: {apiVersion: v1, kind: ConfigMap, data: {a: b}}
  edits: [{immutable: true}, {immutable: false}, {data.logo: c}, {binaryData.logo: Yw==}, {metadata.labels: {a: b}}]
- base: {apiVersion: v1, kind: Secret, data: {username: Yw==}}
  edits: [{immutable: true}, {type: Opaque}, {type: kubernetes.io/basic-auth}, {stringData.username: c}, {stringData.b: d}]
- base: {apiVersion: v1, kind: PersistentVolumeClaim, spec: *claim}
  at: spec
  edits:
  - {accessModes: [ReadWriteMany]}
  - {storageClassName: fast}
  - {storageClassName: slow}
  - {volumeMode: Filesystem}
  - {volumeMode: Block}
  - {resources.requests.storage: 1Gi}
- base: {apiVersion: rbac.authorization.k8s.io/v1, kind: RoleBinding, roleRef: {kind: Role, name: a}}
  edits: [{roleRef.name: b}, {roleRef.kind: ClusterRole}, {roleRef.apiGroup: rbac.authorization.k8s.io}, {subjects: [{kind: User, name: a}]}]
- base: {apiVersion: rbac.authorization.k8s.io/v1, kind: Role, rules: [{apiGroups: [""], resources: [pods], verbs: [get, list]}]}
  edits: [{rules.0.verbs: [get]}, {rules.0.verbs: [list]}, {rules.0.resourceNames: [a]}]
- base: {apiVersion: storage.k8s.io/v1, kind: StorageClass, provisioner: example.com/a}
  edits: [{parameters.type: ssd}, {reclaimPolicy: Delete}, {reclaimPolicy: Retain}, {allowVolumeExpansion: true}, {volumeBindingMode: WaitForFirstConsumer}]
- base: {apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, value: 1}
  edits: [{value: 2}, {description: a}, {preemptionPolicy: Never}]
- base: {apiVersion: networking.k8s.io/v1, kind: Ingress, spec: {defaultBackend: {service: {name: web, port: {number: 80}}}}}
  at: spec.defaultBackend
  edits: [{service.port: {name: http}}, {service.port.number: 81}, {service: null, resource: {kind: Bucket, name: a}}]
- base: {apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, spec: {ingress: [{ports: [{port: 80}]}]}}
  at: spec.ingress.0.ports.0
  edits: [{endPort: 90}, {port: 8080}, {port: http}]
