package import KafkaClient
package import KafkaMessages
package import KafkaProtocol

/// Direct access to the index of the broker in which the client runs; `answer` returns nil for a request that must wait.
package typealias OwnIndex = (node: Int32, answer: (LookUpKeysRequest) -> LookUpKeysResponse?)

extension KafkaClient {
    /// Sends the request to the leaders of all partitions at once, and retries while leaders change.
    ///
    /// The new leader of a diskless partition must first rebuild its index, so the call also retries for that, until its timeout.
    /// With `isPartial`, partitions without a leader are left out, unless no partition has one. With a `partitioner`,
    /// each leader gets only the keys of its partitions, and the caller must check the `KeyLayout` of the answers.
    /// A caller that knows each partition's `currentLeader` spares the wait for a silent broker that has been replaced.
    package func askLeaders(
        _ pattern: LookUpKeysRequest, isPartial: Bool = false, partitioner: KeyPartitioner? = nil,
        own: OwnIndex? = nil, currentLeader: @escaping (Int32) -> Int32? = { _ in nil }
    ) throws(ClientError) -> [LookUpKeysResponse] {
        var isRepeated = false
        var unfinished: [LookUpKeysResponse]?
        do throws(ClientError) {
            return try retrying { () throws(ClientError) -> [LookUpKeysResponse] in
                defer { isRepeated = true }
                // Older metadata may lack a leader that is back.
                let shares: [LeaderShare] = try LeaderShare.all(
                    of: pattern, in: topic(pattern.topic, fresh: isRepeated).partitions,
                    isPartial: isPartial && isRepeated, partitioner)
                let answers: [LookUpKeysResponse] = try attempt(until: {
                    shares.lazy.compactMap { $0.lostLead(by: currentLeader) }.first
                }) { () throws(ClientError) in try ask(shares, own) }
                guard
                    let late = answers.first(where: {
                        $0.code == .offsetNotAvailable && $0.isRebuiltAfterMoves
                    })
                else { return answers }
                unfinished = answers
                throw late.refusal(of: pattern.topic)
            }
        } catch {
            guard let unfinished, error.isRetriable else { throw error }
            return unfinished
        }
    }

    private func ask(_ shares: [LeaderShare], _ own: OwnIndex?) throws(ClientError)
        -> [LookUpKeysResponse]
    {
        // Opening a connection can require a request on another one, so all are opened before any lookup is sent.
        let connections: [BrokerConnection?] = try shares.map { share throws(ClientError) in
            share.leader == own?.node ? nil : try connection(to: .broker(share.leader))
        }
        let posted = zip(shares, connections).map { share, connection in
            connection.map { connection in
                Result { () throws(ClientError) in try post(share.request, to: connection) }
            }
        }
        let local: LookUpKeysResponse? = shares.first { $0.leader == own?.node }.flatMap {
            own?.answer($0.request)
        }
        // Every answer is taken before an error is thrown, so that no connection keeps one.
        let results: [Result<LookUpKeysResponse, ClientError>?] = posted.map { sent in
            sent.map { sent in Result { () throws(ClientError) in try answer(to: sent.get()) } }
        }
        return try zip(shares, results).map { share, result throws(ClientError) in
            if let answer = try result?.get() ?? local { return try share.whole(answer) }
            return try share.whole(ask(share.request, of: .broker(share.leader)))
        }
    }
}

/// The part of a lookup that one leader gets.
private struct LeaderShare {
    let leader: Int32
    var request: LookUpKeysRequest
    let partitionCount: Int
    /// The position of each key in the whole lookup, followed by that lookup's key count; nil if this part has all keys.
    var positions: [Int32]?

    static func all(
        of pattern: LookUpKeysRequest, in partitions: [MetadataResponse.Topics.Partitions],
        isPartial: Bool, _ partitioner: KeyPartitioner?
    ) throws(ClientError) -> [LeaderShare] {
        var led: [Int32: [Int32]] = [:]
        for partition in partitions {
            led[partition.leaderId, default: []].append(partition.partitionIndex)
        }
        if isPartial, led.count > 1 { led[-1] = nil }
        if let lacking = led[-1] { throw .noLeader(topic: pattern.topic, partition: lacking[0]) }
        let places: [Int32]? = partitioner.map { partitioner in
            pattern.keys.map { partitioner.partition(of: $0.key, count: partitions.count) }
        }
        return led.sorted { $0.key < $1.key }.map { leader, own in
            var share: LeaderShare = LeaderShare(
                leader: leader, request: pattern, partitionCount: partitions.count)
            share.request.partitions = own
            guard let places else { return share }
            var isLed: [Bool] = partitions.map { _ in false }
            for partition in own where isLed.indices.contains(Int(partition)) {
                isLed[Int(partition)] = true
            }
            let positions: [Int] = places.indices.filter { isLed[Int(places[$0])] }
            share.request.keys = positions.map { pattern.keys[$0] }
            share.positions = (positions + [places.count]).map { Int32($0) }
            return share
        }
    }

    /// The error for a partition that has another leader; nil if none is known.
    func lostLead(by currentLeader: (Int32) -> Int32?) -> ClientError? {
        request.partitions.first { currentLeader($0) ?? leader != leader }.map {
            .noLeader(topic: request.topic, partition: $0)
        }
    }

    /// Maps the key positions in a leader's answer back to the whole lookup; throws if the metadata is out of date.
    func whole(_ answer: consuming LookUpKeysResponse) throws(ClientError) -> LookUpKeysResponse {
        if answer.code == .notLeaderOrFollower || answer.code == .unknownTopicOrPartition {
            throw answer.refusal(of: request.topic)
        }
        // A leader that has not seen a rescaling would answer for keys that have left it.
        guard answer.partitionCount == partitionCount || answer.partitionCount == 0 else {
            throw .noLeader(
                topic: request.topic, partition: min(answer.partitionCount, Int32(partitionCount)))
        }
        guard let positions else { return answer }
        func position(_ index: Int32) -> Int32 {
            positions[min(max(Int(index), 0), positions.count - 1)]
        }
        answer.answeredKeys = position(answer.answeredKeys)
        for index in answer.hits.indices {
            answer.hits[index].keyIndex = position(answer.hits[index].keyIndex)
        }
        return answer
    }
}
