import Bytes
import Configuration
import KafkaMessages
import SimulationCore
import Syscalls
import Testing

@testable import ClusterGroups

@Suite struct StreamsGroupReconciliationTests {
    /// A stream thread, which runs its tasks some time after it was given them.
    private struct Worker {
        let id: String
        let process: String
        var epoch: Int32 = 0
        var given: StreamsTasks = [:]
        var running: StreamsTasks = [:]
    }

    /// A group with seven tasks and a standby of each, and its compacted log.
    private struct Application {
        var group = StreamsGroup(id: "g")
        var workers: [Worker] = []
        var log: [StreamsGroupRecord] = []

        mutating func beat(_ index: Int, isHeard: Bool = true) throws {
            let worker = workers[index]
            var request = StreamsGroupHeartbeatRequest()
            request.memberId = worker.id
            request.memberEpoch = worker.epoch
            request.processId = worker.process
            request.rebalanceTimeoutMs = 1000
            // It answers for what it was given until it has taken that over.
            let owned = worker.running.merging(worker.given) { first, _ in first }
            request.activeTasks = owned.ids(standby: false)
            request.standbyTasks = owned.ids(standby: true)
            if worker.epoch == 0 {
                var part = StreamsSubtopology()
                part.sourceTopics = ["t"]
                part.stateChangelogTopics = [StreamsTopicInfo()]
                request.topology = StreamsGroupHeartbeatRequest.Topology()
                request.topology?.subtopologies = [part]
            }
            var settings = StreamsConfiguration()
            settings.standbyReplicas = 1
            settings.initialRebalanceDelayMs = 0
            let topics = TopicDirectory(
                version: 1, topic: { _ in (Uuid.zero, 7) }, name: { _ in nil },
                matching: { _ in nil })
            do throws(GroupError) {
                let response = try group.heartbeat(
                    StreamsHeartbeat(request, clientID: "", clientHost: "", settings: settings),
                    topics: topics, now: .now(), wallTime: Timestamp(rawValue: 0)
                ).response
                guard isHeard else { return }
                workers[index].epoch = response.memberEpoch
                guard let active = response.activeTasks else { return }
                workers[index].given = StreamsTasks(
                    active: active, standby: response.standbyTasks ?? [])
            } catch {
                // Only a member that has lost answers is fenced.
                try #require(group.members[worker.id]?.progress.epoch != worker.epoch)
                workers[index] = Worker(id: worker.id, process: worker.process)
            }
        }

        mutating func reload() {
            for record in group.records {
                log.removeAll { $0.kind == record.kind && $0.memberID == record.memberID }
                log.append(record)
            }
            var loaded = StreamsGroup(id: "g")
            for record in log { loaded.replay(record) }
            #expect(loaded.members.mapValues(\.progress) == group.members.mapValues(\.progress))
            #expect(loaded.members.mapValues(\.target) == group.members.mapValues(\.target))
            #expect(loaded.basis == group.basis)
            #expect(loaded.stateName == group.stateName)
            group = loaded
        }

        /// The places that a running task takes: one in its process, and an active one that in the application.
        var places: [String] {
            workers.flatMap { worker in
                worker.running.keys.flatMap { task -> [String] in
                    let local = "\(task.partition) in \(worker.process)"
                    return task.isStandby ? [local] : [local, "\(task.partition)"]
                }
            }
        }
    }

    @Test(arguments: 1...20 as ClosedRange<UInt64>)
    func `no task runs twice through lost answers and reloads, and all reach their targets`(
        seed: UInt64
    ) throws {
        var random = SeededGenerator(seed: seed)
        var app = Application(workers: [Worker(id: "first", process: "0")])
        for step in 0..<400 {
            let index = Int.random(in: app.workers.indices, using: &random)
            switch Int.random(in: 0..<30, using: &random) {
            case 0: app.workers.append(Worker(id: "\(step)", process: "\(step % 3)"))
            case 1 where app.workers.count > 2 && app.workers[index].epoch > 0:
                app.workers[index].epoch = -1
                try app.beat(index)
                app.workers.remove(at: index)
            case 2: app.reload()
            case 3..<13: app.workers[index].running = app.workers[index].given
            case let choice: try app.beat(index, isHeard: choice < 26)
            }
            try #require(Set(app.places).count == app.places.count, "step \(step)")
        }
        for _ in 0..<8 {
            for index in app.workers.indices {
                try app.beat(index)
                app.workers[index].running = app.workers[index].given
            }
        }
        #expect(app.group.stateName == "Stable")
        #expect(app.places.count >= 14)
        for worker in app.workers {
            #expect(worker.running == app.group.members[worker.id]?.target)
        }
    }
}
