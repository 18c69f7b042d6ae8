openapi: 3.1.0
info:
  title: zab HTTP API
  version: '1'
  description: >-
    The routes of a zab server. The manual's page "HTTP API" has the defaults, the limits and the meaning of each status.
    x-right names what a token needs, if the server requires tokens. Tokens, revisions and message ids can exceed 2^53,
    so each also comes as a string.
  license: {name: Apache License 2.0, identifier: Apache-2.0}
servers:
  - url: http://127.0.0.1:8081
security:
  - bearer: []
  - {}
paths:
  /health/live:
    get:
      operationId: checkLive
      summary: Check whether the node is running.
      tags: [health]
      x-right: nothing
      security: []
      responses:
        '200': {$ref: '#/components/responses/Health'}
        '503':
          description: The check failed.
          content: {application/json: {schema: {$ref: '#/components/schemas/Health'}}}
  /health/started:
    get:
      operationId: checkStarted
      summary: Check whether the node has opened its data directory and started.
      tags: [health]
      x-right: nothing
      security: []
      responses:
        '200': {$ref: '#/components/responses/Health'}
        '503':
          description: The check failed.
          content: {application/json: {schema: {$ref: '#/components/schemas/Health'}}}
  /health/ready:
    get:
      operationId: checkReady
      summary: Check whether the node serves requests.
      tags: [health]
      x-right: nothing
      security: []
      responses:
        '200': {$ref: '#/components/responses/Health'}
        '503':
          description: The check failed.
          content: {application/json: {schema: {$ref: '#/components/schemas/Health'}}}
  /health/safe-to-restart:
    get:
      operationId: checkSafeToRestart
      summary: Check whether the others form a quorum without this node.
      tags: [health]
      x-right: nothing
      security: []
      responses:
        '200': {$ref: '#/components/responses/Health'}
        '503':
          description: The check failed.
          content: {application/json: {schema: {$ref: '#/components/schemas/Health'}}}
  /status:
    get:
      operationId: getStatus
      summary: Get this node's view of the cluster.
      tags: [cluster]
      x-right: read_or_admin
      responses:
        '200':
          description: Success.
          content: {application/json: {schema: {$ref: '#/components/schemas/Status'}}}
        default: {$ref: '#/components/responses/Failure'}
  /metrics:
    get:
      operationId: getMetrics
      summary: Get the meters in Prometheus's text format.
      tags: [cluster]
      x-right: read_or_admin
      responses:
        '200':
          description: Success.
          content: {text/plain: {}}
        default: {$ref: '#/components/responses/Failure'}
  /members:
    get:
      operationId: getMembers
      summary: List the voters and observers.
      tags: [cluster]
      x-right: read_or_admin
      responses:
        '200': {$ref: '#/components/responses/Members'}
        default: {$ref: '#/components/responses/Failure'}
    post:
      operationId: changeVoters
      summary: Change the voters. It is safe to repeat.
      tags: [cluster]
      x-right: admin
      parameters:
        - $ref: '#/components/parameters/add'
        - $ref: '#/components/parameters/remove'
        - $ref: '#/components/parameters/settingsUpdated'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200': {$ref: '#/components/responses/Members'}
        default: {$ref: '#/components/responses/Failure'}
  /leader:
    post:
      operationId: transferLeadership
      summary: Transfer the leadership. Send it to the leader.
      tags: [cluster]
      x-right: admin
      parameters:
        - $ref: '#/components/parameters/toNode'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: Success.
          content: {application/json: {schema: {$ref: '#/components/schemas/Transfer'}}}
        default: {$ref: '#/components/responses/Failure'}
  /upgrade/finish:
    post:
      operationId: finishUpgrade
      summary: Activate the versions and limits that an upgrade holds back.
      tags: [cluster]
      x-right: admin
      parameters:
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: Success.
          content: {application/json: {schema: {type: object, properties: {summary: {type: string}}}}}
        default: {$ref: '#/components/responses/Failure'}
  /replicas/compare:
    post:
      operationId: compareReplicas
      summary: Compare the states of all nodes.
      tags: [cluster]
      x-right: admin
      parameters:
        - $ref: '#/components/parameters/timeout'
      responses:
        '200': {$ref: '#/components/responses/Comparison'}
        default: {$ref: '#/components/responses/Failure'}
  /replicas/snapshot:
    post:
      operationId: takeSnapshot
      summary: Make all nodes take a snapshot.
      tags: [cluster]
      x-right: admin
      parameters:
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: This node has stored its snapshot.
          content: {application/json: {schema: {type: object, required: [zxid], properties: {zxid: {type: string}}}}}
        default: {$ref: '#/components/responses/Failure'}
  /replicas/repair:
    post:
      operationId: repairReplica
      summary: Replace one node's state with another's.
      tags: [cluster]
      x-right: admin
      parameters:
        - $ref: '#/components/parameters/node'
        - $ref: '#/components/parameters/from'
        - $ref: '#/components/parameters/force'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200': {$ref: '#/components/responses/Comparison'}
        default: {$ref: '#/components/responses/Failure'}
  /backup:
    post:
      operationId: takeBackup
      summary: Download a backup. The ETag header has its zxid.
      tags: [cluster]
      x-right: admin
      parameters:
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: Success.
          content: {application/octet-stream: {}}
        default: {$ref: '#/components/responses/Failure'}
  /kv/{key}:
    get:
      operationId: getValue
      summary: Get a value. The ETag header has the zxid of its last change.
      tags: [kv]
      x-right: read
      parameters:
        - $ref: '#/components/parameters/key'
        - $ref: '#/components/parameters/local'
        - $ref: '#/components/parameters/If-Match'
        - $ref: '#/components/parameters/If-None-Match'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: Success.
          content: {application/octet-stream: {}}
        '304': {description: The client has the current value.}
        default: {$ref: '#/components/responses/Failure'}
    put:
      operationId: putValue
      summary: Store a value.
      tags: [kv]
      x-right: write
      parameters:
        - $ref: '#/components/parameters/key'
        - $ref: '#/components/parameters/If-Match'
        - $ref: '#/components/parameters/If-None-Match'
        - $ref: '#/components/parameters/timeout'
      requestBody: {$ref: '#/components/requestBodies/Value'}
      responses:
        '200':
          description: Success.
          content: {application/json: {schema: {$ref: '#/components/schemas/Write'}}}
        default: {$ref: '#/components/responses/Failure'}
    delete:
      operationId: deleteValue
      summary: Delete a key.
      tags: [kv]
      x-right: write
      parameters:
        - $ref: '#/components/parameters/key'
        - $ref: '#/components/parameters/If-Match'
        - $ref: '#/components/parameters/If-None-Match'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: Success.
          content: {application/json: {schema: {$ref: '#/components/schemas/Deletion'}}}
        default: {$ref: '#/components/responses/Failure'}
  /dump:
    get:
      operationId: getDigest
      summary: Get a digest of the key-value store.
      tags: [kv]
      x-right: read
      parameters:
        - $ref: '#/components/parameters/local'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: Success.
          content: {application/json: {schema: {$ref: '#/components/schemas/Digest'}}}
        default: {$ref: '#/components/responses/Failure'}
  /entries:
    get:
      operationId: listValues
      summary: List the key-value store, as one JSON line per entry.
      tags: [kv]
      x-right: read
      parameters:
        - $ref: '#/components/parameters/local'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: Success.
          content: {application/x-ndjson: {}}
        default: {$ref: '#/components/responses/Failure'}
  /locks/{name}:
    post:
      operationId: acquireLock
      summary: Request a lock.
      tags: [locks]
      x-right: write
      parameters:
        - $ref: '#/components/parameters/name'
        - $ref: '#/components/parameters/ttl'
        - $ref: '#/components/parameters/wait'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200': {$ref: '#/components/responses/LockRequest'}
        '202':
          description: The request is still queued. Renew it within its ttl.
          content: {application/json: {schema: {$ref: '#/components/schemas/LockRequest'}}}
        default: {$ref: '#/components/responses/Failure'}
  /locks/{name}/{request}:
    put:
      operationId: renewLock
      summary: Renew a lock, or continue to wait for it.
      tags: [locks]
      x-right: write
      parameters:
        - $ref: '#/components/parameters/name'
        - $ref: '#/components/parameters/request'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200': {$ref: '#/components/responses/LockRequest'}
        '202':
          description: The request is still queued. Renew it within its ttl.
          content: {application/json: {schema: {$ref: '#/components/schemas/LockRequest'}}}
        default: {$ref: '#/components/responses/Failure'}
    delete:
      operationId: releaseLock
      summary: Release a lock, or withdraw the request.
      tags: [locks]
      x-right: write
      parameters:
        - $ref: '#/components/parameters/name'
        - $ref: '#/components/parameters/request'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200': {$ref: '#/components/responses/LockRequest'}
        default: {$ref: '#/components/responses/Failure'}
  /holds/{name}:
    get:
      operationId: listHolds
      summary: List the holds of a lock, semaphore or election.
      tags: [holds]
      x-right: read_or_admin
      parameters:
        - $ref: '#/components/parameters/name'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: Success.
          content: {application/json: {schema: {$ref: '#/components/schemas/Holds'}}}
        default: {$ref: '#/components/responses/Failure'}
  /holds/{name}/{token}:
    delete:
      operationId: releaseHold
      summary: Force the release of a hold.
      tags: [holds]
      x-right: admin
      parameters:
        - $ref: '#/components/parameters/name'
        - $ref: '#/components/parameters/token'
        - $ref: '#/components/parameters/now'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200': {$ref: '#/components/responses/Release'}
        default: {$ref: '#/components/responses/Failure'}
  /jobs:
    get:
      operationId: listJobs
      summary: List the jobs.
      tags: [jobs]
      x-right: read
      parameters:
        - $ref: '#/components/parameters/filter'
        - $ref: '#/components/parameters/after'
        - $ref: '#/components/parameters/max'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: Success.
          content: {application/json: {schema: {$ref: '#/components/schemas/Jobs'}}}
        default: {$ref: '#/components/responses/Failure'}
  /jobs/{name}:
    get:
      operationId: getJob
      summary: Get a job's status.
      tags: [jobs]
      x-right: read
      parameters:
        - $ref: '#/components/parameters/name'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: Success.
          content: {application/json: {schema: {$ref: '#/components/schemas/Job'}}}
        default: {$ref: '#/components/responses/Failure'}
    delete:
      operationId: removeJob
      summary: Delete a job that no node runs.
      tags: [jobs]
      x-right: write
      parameters:
        - $ref: '#/components/parameters/name'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200': {$ref: '#/components/responses/JobName'}
        default: {$ref: '#/components/responses/Failure'}
  /jobs/{name}/trigger:
    post:
      operationId: triggerJob
      summary: Ask for one extra run.
      tags: [jobs]
      x-right: write
      parameters:
        - $ref: '#/components/parameters/name'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200': {$ref: '#/components/responses/JobName'}
        default: {$ref: '#/components/responses/Failure'}
  /jobs/{name}/pause:
    post:
      operationId: pauseJob
      summary: Pause a job's schedule.
      tags: [jobs]
      x-right: write
      parameters:
        - $ref: '#/components/parameters/name'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200': {$ref: '#/components/responses/JobName'}
        default: {$ref: '#/components/responses/Failure'}
  /jobs/{name}/resume:
    post:
      operationId: resumeJob
      summary: Resume a job's schedule.
      tags: [jobs]
      x-right: write
      parameters:
        - $ref: '#/components/parameters/name'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200': {$ref: '#/components/responses/JobName'}
        default: {$ref: '#/components/responses/Failure'}
  /jobs/{name}/runs/{token}:
    delete:
      operationId: endRun
      summary: Force the end of a run.
      tags: [jobs]
      x-right: admin
      parameters:
        - $ref: '#/components/parameters/name'
        - $ref: '#/components/parameters/token'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200': {$ref: '#/components/responses/Release'}
        default: {$ref: '#/components/responses/Failure'}
  /queues/{name}:
    post:
      operationId: offerMessage
      summary: Add a message.
      tags: [queues]
      x-right: write
      parameters:
        - $ref: '#/components/parameters/name'
        - $ref: '#/components/parameters/priority'
        - $ref: '#/components/parameters/delay'
        - $ref: '#/components/parameters/at'
        - $ref: '#/components/parameters/timeout'
      requestBody: {$ref: '#/components/requestBodies/Value'}
      responses:
        '200': {$ref: '#/components/responses/MessageId'}
        default: {$ref: '#/components/responses/Failure'}
    get:
      operationId: getQueue
      summary: Count the messages in each state.
      tags: [queues]
      x-right: read
      parameters:
        - $ref: '#/components/parameters/name'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: Success.
          content: {application/json: {schema: {$ref: '#/components/schemas/QueueStats'}}}
        default: {$ref: '#/components/responses/Failure'}
  /queues/{name}/take:
    post:
      operationId: takeMessage
      summary: Lease the next message. The id is null if none arrived.
      tags: [queues]
      x-right: read_and_write
      parameters:
        - $ref: '#/components/parameters/name'
        - $ref: '#/components/parameters/lease'
        - $ref: '#/components/parameters/wait'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: Success.
          content: {application/json: {schema: {$ref: '#/components/schemas/Delivery'}}}
        default: {$ref: '#/components/responses/Failure'}
  /queues/{name}/ack/{receipt}:
    post:
      operationId: ackMessage
      summary: Remove a taken message.
      tags: [queues]
      x-right: write
      parameters:
        - $ref: '#/components/parameters/name'
        - $ref: '#/components/parameters/receipt'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200': {$ref: '#/components/responses/MessageId'}
        default: {$ref: '#/components/responses/Failure'}
  /queues/{name}/nack/{receipt}:
    post:
      operationId: nackMessage
      summary: Return a taken message to its queue.
      tags: [queues]
      x-right: write
      parameters:
        - $ref: '#/components/parameters/name'
        - $ref: '#/components/parameters/receipt'
        - $ref: '#/components/parameters/delay'
        - $ref: '#/components/parameters/cause'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200': {$ref: '#/components/responses/MessageId'}
        default: {$ref: '#/components/responses/Failure'}
  /queues/{name}/extend/{receipt}:
    post:
      operationId: extendLease
      summary: Give a taken message a new lease.
      tags: [queues]
      x-right: write
      parameters:
        - $ref: '#/components/parameters/name'
        - $ref: '#/components/parameters/receipt'
        - $ref: '#/components/parameters/lease'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200': {$ref: '#/components/responses/MessageId'}
        default: {$ref: '#/components/responses/Failure'}
  /queues/{name}/dead:
    get:
      operationId: listDeadLetters
      summary: List the dead letters.
      tags: [queues]
      x-right: read
      parameters:
        - $ref: '#/components/parameters/name'
        - $ref: '#/components/parameters/after'
        - $ref: '#/components/parameters/max'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: Success.
          content: {application/json: {schema: {$ref: '#/components/schemas/DeadLetters'}}}
        default: {$ref: '#/components/responses/Failure'}
  /queues/{name}/dead/{id}:
    post:
      operationId: redriveDeadLetter
      summary: Return a dead letter to its queue.
      tags: [queues]
      x-right: write
      parameters:
        - $ref: '#/components/parameters/name'
        - $ref: '#/components/parameters/id'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200': {$ref: '#/components/responses/MessageId'}
        default: {$ref: '#/components/responses/Failure'}
    delete:
      operationId: discardDeadLetter
      summary: Delete a dead letter.
      tags: [queues]
      x-right: write
      parameters:
        - $ref: '#/components/parameters/name'
        - $ref: '#/components/parameters/id'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200': {$ref: '#/components/responses/MessageId'}
        default: {$ref: '#/components/responses/Failure'}
  /config/keys:
    get:
      operationId: listSettings
      summary: List the configuration store.
      tags: [config]
      x-right: read
      parameters:
        - $ref: '#/components/parameters/prefix'
        - $ref: '#/components/parameters/after'
        - $ref: '#/components/parameters/max'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200': {$ref: '#/components/responses/Entries'}
        default: {$ref: '#/components/responses/Failure'}
  /config/keys/{key}:
    get:
      operationId: getSetting
      summary: Get a setting.
      tags: [config]
      x-right: read
      parameters:
        - $ref: '#/components/parameters/key'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: Success.
          content: {application/json: {schema: {$ref: '#/components/schemas/Entry'}}}
        default: {$ref: '#/components/responses/Failure'}
    put:
      operationId: putSetting
      summary: Store a setting.
      tags: [config]
      x-right: write
      parameters:
        - $ref: '#/components/parameters/key'
        - $ref: '#/components/parameters/ifRevision'
        - $ref: '#/components/parameters/timeout'
      requestBody: {$ref: '#/components/requestBodies/Value'}
      responses:
        '200': {$ref: '#/components/responses/Revision'}
        default: {$ref: '#/components/responses/Failure'}
    delete:
      operationId: deleteSetting
      summary: Delete a setting.
      tags: [config]
      x-right: write
      parameters:
        - $ref: '#/components/parameters/key'
        - $ref: '#/components/parameters/ifRevision'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: Success.
          content: {application/json: {schema: {$ref: '#/components/schemas/Existed'}}}
        default: {$ref: '#/components/responses/Failure'}
  /config/history/{key}:
    get:
      operationId: getHistory
      summary: List a setting's last versions, newest first.
      tags: [config]
      x-right: read
      parameters:
        - $ref: '#/components/parameters/key'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200': {$ref: '#/components/responses/Entries'}
        default: {$ref: '#/components/responses/Failure'}
  /config/rollback/{key}:
    post:
      operationId: rollBackSetting
      summary: Write an earlier value again.
      tags: [config]
      x-right: write
      parameters:
        - $ref: '#/components/parameters/key'
        - $ref: '#/components/parameters/toRevision'
        - $ref: '#/components/parameters/ifRevision'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200': {$ref: '#/components/responses/Revision'}
        default: {$ref: '#/components/responses/Failure'}
  /config/watch:
    get:
      operationId: watchSettings
      summary: Wait for the next revision. After a reset, the entries are all keys.
      tags: [config]
      x-right: read
      parameters:
        - $ref: '#/components/parameters/prefix'
        - $ref: '#/components/parameters/after'
        - $ref: '#/components/parameters/wait'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: Success.
          content: {application/json: {schema: {$ref: '#/components/schemas/Changes'}}}
        default: {$ref: '#/components/responses/Failure'}
  /work/{group}:
    get:
      operationId: listItems
      summary: List the work items and their owners.
      tags: [work]
      x-right: read
      parameters:
        - $ref: '#/components/parameters/group'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: Success.
          content: {application/json: {schema: {$ref: '#/components/schemas/Items'}}}
        default: {$ref: '#/components/responses/Failure'}
  /work/{group}/items/{item}:
    put:
      operationId: putItem
      summary: Add a work item, or change its weight.
      tags: [work]
      x-right: write
      parameters:
        - $ref: '#/components/parameters/group'
        - $ref: '#/components/parameters/item'
        - $ref: '#/components/parameters/weight'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200': {$ref: '#/components/responses/Item'}
        default: {$ref: '#/components/responses/Failure'}
    delete:
      operationId: removeItem
      summary: Remove a work item.
      tags: [work]
      x-right: write
      parameters:
        - $ref: '#/components/parameters/group'
        - $ref: '#/components/parameters/item'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200': {$ref: '#/components/responses/Item'}
        default: {$ref: '#/components/responses/Failure'}
  /work/{group}/workers:
    post:
      operationId: joinGroup
      summary: Start a worker.
      tags: [work]
      x-right: read_and_write
      parameters:
        - $ref: '#/components/parameters/group'
        - $ref: '#/components/parameters/capacity'
        - $ref: '#/components/parameters/ttl'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200': {$ref: '#/components/responses/Worker'}
        default: {$ref: '#/components/responses/Failure'}
  /work/{group}/workers/{worker}:
    put:
      operationId: renewWorker
      summary: Renew a worker, and get its items.
      tags: [work]
      x-right: read_and_write
      parameters:
        - $ref: '#/components/parameters/group'
        - $ref: '#/components/parameters/worker'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200': {$ref: '#/components/responses/Worker'}
        default: {$ref: '#/components/responses/Failure'}
    delete:
      operationId: drainWorker
      summary: Drain a worker.
      tags: [work]
      x-right: write
      parameters:
        - $ref: '#/components/parameters/group'
        - $ref: '#/components/parameters/worker'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200': {$ref: '#/components/responses/Worker'}
        default: {$ref: '#/components/responses/Failure'}
  /console/{list}:
    get:
      operationId: consoleList
      summary: Get one page of a list.
      tags: [console]
      x-right: read
      parameters:
        - $ref: '#/components/parameters/list'
        - $ref: '#/components/parameters/listName'
        - $ref: '#/components/parameters/filter'
        - $ref: '#/components/parameters/after'
        - $ref: '#/components/parameters/max'
        - $ref: '#/components/parameters/entryId'
        - {name: seen, in: query, description: Leaves out the dead letters that are newer than an earlier page., schema: {type: string}}
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: Success.
          content: {application/json: {schema: {$ref: '#/components/schemas/Page'}}}
        default: {$ref: '#/components/responses/Failure'}
  /console/trigger:
    post:
      operationId: consoleTrigger
      summary: Ask for one extra run.
      tags: [console]
      x-right: write
      parameters:
        - $ref: '#/components/parameters/target'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200': {$ref: '#/components/responses/Name'}
        default: {$ref: '#/components/responses/Failure'}
  /console/pause:
    post:
      operationId: consolePause
      summary: Pause a job's schedule.
      tags: [console]
      x-right: write
      parameters:
        - $ref: '#/components/parameters/target'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200': {$ref: '#/components/responses/Name'}
        default: {$ref: '#/components/responses/Failure'}
  /console/resume:
    post:
      operationId: consoleResume
      summary: Resume a job's schedule.
      tags: [console]
      x-right: write
      parameters:
        - $ref: '#/components/parameters/target'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200': {$ref: '#/components/responses/Name'}
        default: {$ref: '#/components/responses/Failure'}
  /console/remove:
    post:
      operationId: consoleRemove
      summary: Delete a job that no node runs.
      tags: [console]
      x-right: write
      parameters:
        - $ref: '#/components/parameters/target'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200': {$ref: '#/components/responses/Name'}
        default: {$ref: '#/components/responses/Failure'}
  /console/end:
    post:
      operationId: consoleEnd
      summary: Force the end of a run.
      tags: [console]
      x-right: admin
      parameters:
        - $ref: '#/components/parameters/target'
        - $ref: '#/components/parameters/seen'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200': {$ref: '#/components/responses/Name'}
        default: {$ref: '#/components/responses/Failure'}
  /console/release:
    post:
      operationId: consoleRelease
      summary: Force the release of a hold.
      tags: [console]
      x-right: admin
      parameters:
        - $ref: '#/components/parameters/target'
        - $ref: '#/components/parameters/seen'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200': {$ref: '#/components/responses/Name'}
        default: {$ref: '#/components/responses/Failure'}
  /console/release-now:
    post:
      operationId: consoleReleaseNow
      summary: Force the release of a hold, and free its lock even if an HTTP client may still rely on it.
      tags: [console]
      x-right: admin
      parameters:
        - $ref: '#/components/parameters/target'
        - $ref: '#/components/parameters/seen'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200': {$ref: '#/components/responses/Name'}
        default: {$ref: '#/components/responses/Failure'}
  /console/redrive:
    post:
      operationId: consoleRedrive
      summary: Return a dead letter to its queue.
      tags: [console]
      x-right: write
      parameters:
        - $ref: '#/components/parameters/target'
        - $ref: '#/components/parameters/seen'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200': {$ref: '#/components/responses/Name'}
        default: {$ref: '#/components/responses/Failure'}
  /console/discard:
    post:
      operationId: consoleDiscard
      summary: Delete a dead letter.
      tags: [console]
      x-right: write
      parameters:
        - $ref: '#/components/parameters/target'
        - $ref: '#/components/parameters/seen'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200': {$ref: '#/components/responses/Name'}
        default: {$ref: '#/components/responses/Failure'}
  /console/redrive-all:
    post:
      operationId: consoleRedriveAll
      summary: Return the dead letters that a list has counted to their queue.
      tags: [console]
      x-right: write
      parameters:
        - $ref: '#/components/parameters/target'
        - $ref: '#/components/parameters/seen'
        - $ref: '#/components/parameters/filter'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200': {$ref: '#/components/responses/Cleared'}
        default: {$ref: '#/components/responses/Failure'}
  /console/discard-all:
    post:
      operationId: consoleDiscardAll
      summary: Delete the dead letters that a list has counted.
      tags: [console]
      x-right: write
      parameters:
        - $ref: '#/components/parameters/target'
        - $ref: '#/components/parameters/seen'
        - $ref: '#/components/parameters/filter'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200': {$ref: '#/components/responses/Cleared'}
        default: {$ref: '#/components/responses/Failure'}
  /console/retry:
    post:
      operationId: consoleRetry
      summary: End the wait of a message that has failed.
      tags: [console]
      x-right: write
      parameters:
        - $ref: '#/components/parameters/target'
        - $ref: '#/components/parameters/seen'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200': {$ref: '#/components/responses/Name'}
        default: {$ref: '#/components/responses/Failure'}
  /console/purge/{kind}:
    get:
      operationId: consolePreviewPurge
      summary: Describe what a purge would delete.
      tags: [console]
      x-right: read
      parameters:
        - $ref: '#/components/parameters/purgeKind'
        - $ref: '#/components/parameters/listName'
        - $ref: '#/components/parameters/purgePrefix'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: Success.
          content: {application/json: {schema: {$ref: '#/components/schemas/PurgePreview'}}}
        default: {$ref: '#/components/responses/Failure'}
    post:
      operationId: consolePurge
      summary: Delete the entries that a GET with the same parameters has described.
      tags: [console]
      x-right: admin
      parameters:
        - $ref: '#/components/parameters/purgeKind'
        - $ref: '#/components/parameters/listName'
        - $ref: '#/components/parameters/purgePrefix'
        - $ref: '#/components/parameters/seen'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: Success.
          content: {application/json: {schema: {type: object, properties: {count: {type: integer, format: int64}}}}}
        default: {$ref: '#/components/responses/Failure'}
  /console/set:
    post:
      operationId: consoleSet
      summary: Store a setting as UTF-8 text.
      tags: [console]
      x-right: write
      parameters:
        - $ref: '#/components/parameters/target'
        - $ref: '#/components/parameters/seen'
        - $ref: '#/components/parameters/timeout'
      requestBody: {$ref: '#/components/requestBodies/Value'}
      responses:
        '200': {$ref: '#/components/responses/Name'}
        default: {$ref: '#/components/responses/Failure'}
  /console/delete:
    post:
      operationId: consoleDelete
      summary: Delete a setting that still has the revision seen.
      tags: [console]
      x-right: write
      parameters:
        - $ref: '#/components/parameters/target'
        - $ref: '#/components/parameters/seen'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200': {$ref: '#/components/responses/Name'}
        default: {$ref: '#/components/responses/Failure'}
  /console/budget:
    post:
      operationId: consoleBudget
      summary: Set the memory budget to a size such as 512MB, or to "default".
      tags: [console]
      x-right: admin
      parameters:
        - $ref: '#/components/parameters/timeout'
      requestBody: {$ref: '#/components/requestBodies/Value'}
      responses:
        '200': {$ref: '#/components/responses/Name'}
        default: {$ref: '#/components/responses/Failure'}
  /console/quota:
    post:
      operationId: consoleQuota
      summary: Set the quota of a namespace to a size such as 64MB, or to "none".
      tags: [console]
      x-right: admin
      parameters:
        - $ref: '#/components/parameters/target'
        - $ref: '#/components/parameters/timeout'
      requestBody: {$ref: '#/components/requestBodies/Value'}
      responses:
        '200': {$ref: '#/components/responses/Name'}
        default: {$ref: '#/components/responses/Failure'}
  /console/rollback:
    post:
      operationId: consoleRollback
      summary: Write an earlier value again.
      tags: [console]
      x-right: write
      parameters:
        - $ref: '#/components/parameters/target'
        - $ref: '#/components/parameters/seen'
        - $ref: '#/components/parameters/toRevision'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200': {$ref: '#/components/responses/Name'}
        default: {$ref: '#/components/responses/Failure'}
  /records:
    get:
      operationId: listRecords
      summary: List the records with their maps, types and sizes, as this node has them.
      description: Needs read or admin. A token that has only rights for records gets those records.
      tags: [records]
      x-right: record_names
      responses:
        '200':
          description: Success.
          content: {application/json: {schema: {$ref: '#/components/schemas/Records'}}}
        default: {$ref: '#/components/responses/Failure'}
  /records/{record}:
    get:
      operationId: exportRecord
      summary: Export one state of a record or a map.
      description: Needs record=NAME:read. If the export fails midway, the connection ends without the last chunk.
      tags: [records]
      x-right: record_read
      parameters:
        - $ref: '#/components/parameters/record'
        - {name: map, in: query, description: Exports only this map., schema: {type: string}}
        - $ref: '#/components/parameters/keyPrefix'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: One object with map, key and value on each line.
          content: {application/x-ndjson: {}}
        default: {$ref: '#/components/responses/Failure'}
    post:
      operationId: changeRecord
      summary: Apply changes in their order, as one transaction.
      description: >-
        Needs record=NAME:write, and for expect also record=NAME:read. A false condition gives 409, and a key or value that
        does not fit its type or constructor gives 400. Both change nothing.
      tags: [records]
      x-right: record_write
      parameters:
        - $ref: '#/components/parameters/record'
        - {name: map, in: query, description: 'The map of all changes, which then need not name it.', schema: {type: string}}
        - $ref: '#/components/parameters/timeout'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: array
              items:
                type: object
                required: [key]
                properties:
                  map: {type: string}
                  key: {description: The key as JSON.}
                  value: {description: 'The new value, true for a set, or null to delete the key. Without it, the change is only a condition.'}
                  expect: {description: 'The value that the key must have, or null if it must be absent.'}
      responses:
        '200':
          description: Success.
          content:
            application/json:
              schema:
                type: object
                required: [changes]
                properties:
                  changes: {type: integer}
                  deleted: {type: [integer, 'null'], description: 'The keys that existed and were deleted, if the token may read the record.'}
        default: {$ref: '#/components/responses/Failure'}
  /records/{record}/{map}:
    get:
      operationId: readEntries
      summary: Read one entry, or a page of entries in the order of their keys. The read is linearizable.
      description: Needs record=NAME:read.
      tags: [records]
      x-right: record_read
      parameters:
        - $ref: '#/components/parameters/record'
        - {name: map, in: path, required: true, schema: {type: string}}
        - {name: key, in: query, description: 'Returns this entry, or 404. A string, UUID, time or constant is given as it is, and any other key as JSON.', schema: {type: string}}
        - $ref: '#/components/parameters/keyPrefix'
        - {name: after, in: query, description: 'The key that precedes the page, in the same form.', schema: {type: string}}
        - {name: limit, in: query, description: A page also ends after about 1 MiB., schema: {type: integer, minimum: 1, maximum: 10000, default: 100}}
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: The entry if key is given, and otherwise a page.
          content:
            application/json:
              schema:
                oneOf:
                  - $ref: '#/components/schemas/RecordEntry'
                  - $ref: '#/components/schemas/RecordPage'
        default: {$ref: '#/components/responses/Failure'}
components:
  securitySchemes:
    bearer: {type: http, scheme: bearer}
  requestBodies:
    Value:
      description: The value's bytes.
      content: {application/octet-stream: {}}
  responses:
    Health:
      description: Success.
      content: {application/json: {schema: {$ref: '#/components/schemas/Health'}}}
    Members:
      description: Success.
      content: {application/json: {schema: {$ref: '#/components/schemas/Members'}}}
    Comparison:
      description: Success.
      content: {application/json: {schema: {$ref: '#/components/schemas/Comparison'}}}
    LockRequest:
      description: Success.
      content: {application/json: {schema: {$ref: '#/components/schemas/LockRequest'}}}
    Release:
      description: Success.
      content: {application/json: {schema: {$ref: '#/components/schemas/Release'}}}
    JobName:
      description: Success.
      content: {application/json: {schema: {$ref: '#/components/schemas/JobName'}}}
    MessageId:
      description: Success.
      content: {application/json: {schema: {$ref: '#/components/schemas/MessageId'}}}
    Entries:
      description: Success.
      content: {application/json: {schema: {$ref: '#/components/schemas/Entries'}}}
    Revision:
      description: Success.
      content: {application/json: {schema: {$ref: '#/components/schemas/Revision'}}}
    Item:
      description: Success.
      content: {application/json: {schema: {$ref: '#/components/schemas/Item'}}}
    Worker:
      description: Success.
      content: {application/json: {schema: {$ref: '#/components/schemas/Worker'}}}
    Name:
      description: Success.
      content: {application/json: {schema: {$ref: '#/components/schemas/Name'}}}
    Cleared:
      description: Success.
      content: {application/json: {schema: {$ref: '#/components/schemas/Cleared'}}}
    Failure:
      description: The request failed. A write's outcome is not_applied, which is safe to retry, or unknown.
      content: {application/json: {schema: {$ref: '#/components/schemas/Error'}}}
  parameters:
    record:
      name: record
      in: path
      required: true
      description: The record's name.
      schema: {type: string}
    keyPrefix:
      name: prefix
      in: query
      description: The start of a string, or a JSON object with the first components of a key that is a record.
      schema: {type: string}
    key:
      name: key
      in: path
      required: true
      description: The key, which may contain slashes.
      schema: {type: string}
    name:
      name: name
      in: path
      required: true
      description: The recipe's name with its namespace, such as billing:mails.
      schema: {type: string}
    request:
      name: request
      in: path
      required: true
      description: The id of a lock request, valid only at the node that issued it.
      schema: {type: string}
    receipt:
      name: receipt
      in: path
      required: true
      description: The receipt of a delivery, valid only at the node that issued it.
      schema: {type: string}
    worker:
      name: worker
      in: path
      required: true
      description: The worker's id, valid only at the node that issued it.
      schema: {type: string}
    token:
      name: token
      in: path
      required: true
      description: The digits of a fencing token.
      schema: {type: string}
    id:
      name: id
      in: path
      required: true
      description: The digits of a message id.
      schema: {type: string}
    group:
      name: group
      in: path
      required: true
      description: The work group's name.
      schema: {type: string}
    item:
      name: item
      in: path
      required: true
      description: The work item's name.
      schema: {type: string}
    list:
      name: list
      in: path
      required: true
      description: >
        One of instances, jobs, queues, backlogs, holds, settings, deleted-settings, work-items, usage, budget, namespaces, messages,
        retries, dead, consumers and history. The last five need a name.
      schema: {type: string}
    If-Match:
      name: If-Match
      in: header
      description: Succeeds only if the key was last changed at one of these zxids, or with * if it exists.
      schema: {type: string}
    If-None-Match:
      name: If-None-Match
      in: header
      description: With *, a write succeeds only if the key is missing. A read gives 304 if a zxid matches.
      schema: {type: string}
    timeout:
      name: timeout
      in: query
      description: The deadline in milliseconds, from 1 to 3600000.
      schema: {type: integer, format: int64}
    local:
      name: local
      in: query
      description: Reads this node's state, which may be stale.
      schema: {type: boolean}
    add:
      name: add
      in: query
      description: The ids of the new voters, separated by commas.
      schema: {type: string}
    remove:
      name: remove
      in: query
      description: The ids of the voters to remove, separated by commas.
      schema: {type: string}
    settingsUpdated:
      name: settingsUpdated
      in: query
      description: Confirms that every voter will list all new voters at its next start.
      schema: {type: boolean}
    toNode:
      name: to
      in: query
      description: The new leader. By default, the leader chooses one.
      schema: {type: integer}
    node:
      name: node
      in: query
      required: true
      description: The node with the wrong state.
      schema: {type: integer}
    from:
      name: from
      in: query
      required: true
      description: A node with the right state.
      schema: {type: integer}
    force:
      name: force
      in: query
      description: Accepts a source that is out of service or in the minority.
      schema: {type: boolean}
    now:
      name: now
      in: query
      description: Frees the lock at once. An HTTP client that still runs may then work beside the next holder.
      schema: {type: boolean}
    ttl:
      name: ttl
      in: query
      description: The milliseconds within which the client must renew.
      schema: {type: integer, format: int64}
    wait:
      name: wait
      in: query
      description: The longest wait in milliseconds.
      schema: {type: integer, format: int64}
    priority:
      name: priority
      in: query
      description: A higher priority is delivered first.
      schema: {type: integer}
    delay:
      name: delay
      in: query
      description: The milliseconds before the message is ready.
      schema: {type: integer, format: int64}
    at:
      name: at
      in: query
      description: The time at which the message is ready, instead of a delay.
      schema: {type: string, format: date-time}
    lease:
      name: lease
      in: query
      description: The milliseconds within which the client must acknowledge, up to an hour.
      schema: {type: integer, format: int64}
    cause:
      name: cause
      in: query
      description: Why the attempt failed, in up to 512 bytes.
      schema: {type: string}
    after:
      name: after
      in: query
      description: Continues after this cursor, key, message id or revision.
      schema: {type: string}
    max:
      name: max
      in: query
      description: The most entries in the page, up to 1000.
      schema: {type: integer}
    filter:
      name: filter
      in: query
      description: Text to find in names, errors and causes.
      schema: {type: string}
    prefix:
      name: prefix
      in: query
      description: Selects the keys that start with it.
      schema: {type: string}
    ifRevision:
      name: ifRevision
      in: query
      description: Succeeds only if the key has this revision, or with 0 if it is missing.
      schema: {type: string}
    toRevision:
      name: to
      in: query
      required: true
      description: The revision whose value is written again.
      schema: {type: string}
    weight:
      name: weight
      in: query
      description: The item's share of the load.
      schema: {type: integer}
    capacity:
      name: capacity
      in: query
      description: The worker's share of the load.
      schema: {type: integer}
    purgeKind:
      name: kind
      in: path
      required: true
      description: What to purge.
      schema: {type: string, enum: [messages, offer-keys, settings, counters, latches, work-items]}
    purgePrefix:
      name: prefix
      in: query
      description: The start of the names to purge, instead of one name.
      schema: {type: string}
    listName:
      name: name
      in: query
      description: The queue, key or work group to list, the prefix whose usage to list, or the name to purge.
      schema: {type: string}
    entryId:
      name: id
      in: query
      description: Selects one message or revision, with its whole value.
      schema: {type: string}
    target:
      name: name
      in: query
      required: true
      description: The job, lock, queue, key or namespace.
      schema: {type: string}
    seen:
      name: seen
      in: query
      required: true
      description: The token, message id, revision, purge preview or list of dead letters that the operator saw. An outdated token or revision gives 412.
      schema: {type: string}
  schemas:
    Records:
      type: object
      required: [records]
      properties:
        limitBytes: {type: [integer, 'null'], format: int64, description: The sum of the maps' bytes at which they stop growing.}
        records:
          type: array
          items:
            type: object
            properties:
              name: {type: string}
              version: {type: integer, description: The version that this node runs.}
              activeVersion: {type: integer}
              mayRead: {type: boolean, description: Whether this request's token may read the entries.}
              mayWrite: {type: boolean}
              updates:
                type: object
                description: This node's updates since its start, by outcome. The other counts cover the same time.
                properties:
                  applied: {type: integer, format: int64}
                  threw: {type: integer, format: int64}
                  overloaded: {type: integer, format: int64}
                  not_applied: {type: integer, format: int64}
                  unknown: {type: integer, format: int64}
              functionRuns: {type: integer, format: int64, description: It includes the runs after a conflict.}
              functionSeconds: {type: number}
              maps: {type: array, items: {$ref: '#/components/schemas/RecordMap'}}
    RecordMap:
      type: object
      properties:
        name: {type: string}
        kind: {enum: [map, set]}
        key: {type: string, description: 'The type, such as Use(String tenant, Instant at).'}
        value: {type: [string, 'null']}
        keyForm: {enum: [text, json], description: How the parameters key and after take a key.}
        prefix: {enum: [text, components, null], description: What the parameter prefix takes.}
        exampleKey: {type: string, description: JSON of the right form.}
        exampleValue: {type: string}
        entries: {type: integer}
        bytes: {type: integer, format: int64, description: The estimated heap.}
        conflicts: {type: integer, format: int64, description: This node's batches of updates that ran again because of this map.}
    RecordEntry:
      type: object
      required: [map]
      properties:
        map: {type: string}
        key: {description: The key as JSON.}
        value: {description: 'The value as JSON, or true for a set. A long has all its digits.'}
        error: {type: string, description: 'In a page, it replaces a value that this release cannot show.'}
    RecordPage:
      type: object
      required: [entries, next]
      properties:
        entries: {type: array, items: {$ref: '#/components/schemas/RecordEntry'}}
        next: {type: [string, 'null'], description: 'The parameter after for the next page, or null on the last.'}
    Error:
      type: object
      properties:
        error: {type: string}
        outcome: {type: string}
        lasting: {type: boolean, description: The node refuses writes until its storage is repaired.}
        index: {type: integer, description: 'The position of the refused change of a record, from 0.'}
        path: {type: string, description: 'The refused part of that change, such as value.ports[2].'}
        absent: {type: boolean, description: 'The record and its map exist, but the key does not.'}
        id: {type: integer, description: The node that answered.}
        leader: {type: [integer, 'null']}
        zxid: {type: [string, 'null']}
    Health:
      type: object
      properties:
        ok: {type: boolean}
        reason: {type: string}
    Write:
      type: object
      properties:
        zxid: {type: string}
    Deletion:
      type: object
      properties:
        zxid: {type: string}
        existed: {type: boolean}
    Digest:
      type: object
      properties:
        zxid: {type: string}
        entries: {type: integer}
        sha256: {type: string}
    Status:
      type: object
      properties:
        cluster: {type: string}
        clusterId: {type: [string, 'null']}
        id: {type: integer}
        role: {type: string}
        leader: {type: [integer, 'null']}
        epoch: {type: integer, format: int64}
        ready: {type: boolean}
        missing: {type: [string, 'null']}
        counts: {type: boolean}
        formed: {type: boolean}
        lastZxid: {type: string}
        durableZxid: {type: string}
        committedZxid: {type: string}
        appliedZxid: {type: string}
        outstandingRequests: {type: integer}
        outstandingBytes: {type: integer, format: int64}
        syncs: {type: integer, format: int64}
        diskUsableBytes: {type: integer, format: int64}
        diskUsableBytesString: {type: string}
        diskLow: {type: boolean}
        storageProblem: {type: [string, 'null']}
        quarantine: {type: [string, 'null']}
        failure: {type: [string, 'null']}
        incomplete: {type: [string, 'null']}
        pendingUpgrade: {type: array, items: {type: string}}
        peers: {type: array, items: {type: object}}
        roleChanges: {type: array, items: {type: object}}
        failoverSteps: {type: array, items: {type: object}}
        replicas: {type: [object, 'null']}
        security: {type: object}
        api: {type: object}
        members: {type: object}
    Members:
      type: object
      properties:
        cluster: {type: string}
        clusterId: {type: [string, 'null']}
        id: {type: integer}
        ready: {type: boolean}
        leader: {type: [integer, 'null']}
        voters: {type: array, items: {type: integer}}
        pendingVoters: {type: array, items: {type: integer}}
        observers: {type: array, items: {type: integer}}
        level: {type: integer}
        addresses: {type: object}
        alreadyVoters: {type: array, items: {type: integer}}
        notVoters: {type: array, items: {type: integer}}
    Transfer:
      type: object
      properties:
        cluster: {type: string}
        previousLeader: {type: integer}
        leader: {type: [integer, 'null']}
    Comparison:
      type: object
      properties:
        summary: {type: string}
        position: {type: string}
        checked: {type: array, items: {type: integer}}
        unchecked: {type: array, items: {type: integer}}
        differences: {type: array, items: {$ref: '#/components/schemas/Difference'}}
    Difference:
      type: object
      properties:
        mount: {type: string}
        sides: {type: array, items: {type: array, items: {type: integer}}}
        lastAgreed: {type: [string, 'null']}
        ownDigest: {type: boolean}
    LockRequest:
      type: object
      properties:
        request: {type: string}
        held: {type: boolean}
        token: {type: [integer, 'null'], format: int64}
        tokenString: {type: [string, 'null']}
        ttl: {type: integer, format: int64}
    Holds:
      type: object
      properties:
        holds: {type: array, items: {$ref: '#/components/schemas/Hold'}}
    Hold:
      type: object
      properties:
        token: {type: integer, format: int64}
        tokenString: {type: string}
        node: {type: integer}
        permits: {type: integer}
        exclusive: {type: boolean}
        revoked: {type: boolean}
        lingering: {type: boolean, description: The hold has ended but keeps the lock taken for its HTTP client.}
        lingerMillis: {type: integer, format: int64, description: How long the lock stays taken after the hold's end or its forced release.}
    Release:
      type: object
      properties:
        released: {type: boolean}
        lingerMillis: {$ref: '#/components/schemas/LingerMillis'}
    LingerMillis:
      type: integer
      format: int64
      description: After the release of a hold, about how long its lock stays taken for an HTTP client, counted from the hold's end.
    Jobs:
      type: object
      properties:
        jobs: {type: array, items: {$ref: '#/components/schemas/Job'}}
        truncated: {type: boolean}
        cursor: {type: [string, 'null']}
    Job:
      type: object
      properties:
        job: {type: string}
        schedule: {type: string}
        scheduleText: {type: string}
        application: {type: string, description: Only in the list.}
        nodes: {type: array, items: {type: integer}}
        paused: {type: boolean}
        triggered: {type: boolean, description: Whether a triggered run is waiting to start.}
        runningOn: {type: [integer, 'null']}
        since: {type: [string, 'null'], format: date-time}
        token: {type: [integer, 'null'], format: int64}
        tokenString: {type: [string, 'null']}
        next: {type: [string, 'null'], format: date-time}
        last: {type: [string, 'null'], format: date-time}
        outcome: {type: [string, 'null']}
        failure: {type: [string, 'null']}
    PurgePreview:
      type: object
      properties:
        count: {type: integer, format: int64}
        bytes: {type: integer, format: int64}
        inUse: {type: integer, format: int64}
        examples: {type: array, items: {type: string}}
        seen: {type: integer, format: int64}
        seenString: {type: string}
    JobName:
      type: object
      properties:
        job: {type: string}
    MessageId:
      type: object
      properties:
        id: {type: integer, format: int64}
        idString: {type: string}
    QueueStats:
      type: object
      properties:
        ready: {type: integer, format: int64}
        delayed: {type: integer, format: int64}
        leased: {type: integer, format: int64}
        dead: {type: integer, format: int64}
        bytes: {type: integer, format: int64}
    Delivery:
      type: object
      properties:
        id: {type: [integer, 'null'], format: int64}
        idString: {type: [string, 'null']}
        attempt: {type: integer}
        token: {type: integer, format: int64}
        tokenString: {type: string}
        receipt: {type: string}
        value: {type: string}
        base64: {type: string}
    DeadLetters:
      type: object
      properties:
        messages: {type: array, items: {$ref: '#/components/schemas/DeadLetter'}}
        more: {type: boolean}
    DeadLetter:
      type: object
      properties:
        id: {type: integer, format: int64}
        idString: {type: string}
        attempts: {type: integer}
        crashes: {type: integer}
        cause: {type: [string, 'null']}
        value: {type: string}
        base64: {type: string}
    Entry:
      type: object
      properties:
        key: {type: string}
        revision: {type: integer, format: int64}
        revisionString: {type: string}
        author: {type: integer}
        time: {type: string, format: date-time}
        deleted: {type: boolean}
        value: {type: string}
        base64: {type: string}
    Entries:
      type: object
      properties:
        entries: {type: array, items: {$ref: '#/components/schemas/Entry'}}
        more: {type: boolean}
    Revision:
      type: object
      properties:
        warning: {type: string}
        revision: {type: integer, format: int64}
        revisionString: {type: string}
    Existed:
      type: object
      properties:
        existed: {type: boolean}
    Changes:
      type: object
      properties:
        revision: {type: integer, format: int64}
        revisionString: {type: string}
        reset: {type: boolean}
        entries: {type: array, items: {$ref: '#/components/schemas/Entry'}}
    Items:
      type: object
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/Item'}}
    Item:
      type: object
      properties:
        item: {type: string}
        weight: {type: integer}
        owner: {type: [integer, 'null']}
        token: {type: [integer, 'null'], format: int64}
        tokenString: {type: [string, 'null']}
    Worker:
      type: object
      properties:
        worker: {type: string}
        items: {type: array, items: {$ref: '#/components/schemas/Item'}}
    Page:
      type: object
      properties:
        entries: {type: array, items: {type: object}}
        total: {type: integer}
        cursor: {type: [string, 'null']}
        denied: {type: object}
        seen: {type: integer, format: int64, description: 'Only the list dead has this, for redrive-all and discard-all.'}
        seenString: {type: string}
        used: {type: integer, description: 'Only the budget has this and the following members.'}
        budget: {type: integer}
        limit: {type: integer}
        limitingVoter: {type: [integer, 'null']}
        store: {type: integer}
        records: {type: [integer, 'null'], description: 'The size of all records, or null if the node has none.'}
        recordLimit: {type: [integer, 'null']}
    Cleared:
      type: object
      properties:
        name: {type: string}
        count: {type: integer, format: int64}
    Name:
      type: object
      properties:
        warning: {type: string}
        name: {type: string}
        lingerMillis: {$ref: '#/components/schemas/LingerMillis'}
