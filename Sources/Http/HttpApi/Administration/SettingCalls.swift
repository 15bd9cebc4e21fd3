import Administration
import ClusterBroker
import Configuration
import Encoding
import KafkaClient
import KafkaMessages

/// The settings of topics, groups and brokers.
enum SettingCalls {
    static var endpoints: [Endpoint] {
        [
            Endpoint("GET", "/topics/{topic}/configs") { try describe(.topic($0.subject()), $0) },
            Endpoint("PATCH", "/topics/{topic}/configs") { try change(.topic($0.subject()), $0) },
            Endpoint("GET", "/groups/{group}/configs", query: ["name"]) {
                try describe(.group($0.subject()), $0)
            },
            Endpoint("PATCH", "/groups/{group}/configs", query: ["name"]) {
                try change(.group($0.subject()), $0)
            },
            Endpoint("GET", "/brokers/{broker}/configs") { try describe(broker($0), $0) },
            Endpoint("PATCH", "/brokers/{broker}/configs") { try change(broker($0), $0) },
            Endpoint("POST", "/topics/{topic}/configs/preview", changes: false) {
                try preview(.topic($0.subject()), $0)
            },
            Endpoint("POST", "/brokers/{broker}/configs/preview", changes: false) {
                try preview(broker($0), $0)
            },
        ]
    }

    private static func broker(_ call: ApiCall) throws -> ConfigResource {
        try call.subject() == "all" ? .allBrokers : .broker(ClusterCalls.runningBroker(call))
    }

    private static func describe(_ resource: ConfigResource, _ call: ApiCall) throws -> HttpAnswer {
        let settings = try call.client.configs(of: resource)
        let inherited =
            if case .topic = resource { call.broker.topicDefaults } else { [String: String]() }
        return .json(
            .array(settings.map { $0.detailedJSON(of: resource, inherited: inherited[$0.name]) }))
    }

    private static func change(_ resource: ConfigResource, _ call: ApiCall) throws -> HttpAnswer {
        .json(JSON(names: try apply(to: resource, call, onlyValidating: false).map(\.key)))
    }

    private static func preview(_ resource: ConfigResource, _ call: ApiCall) throws -> HttpAnswer {
        .json(
            try call.preview([.configure(resource, apply(to: resource, call, onlyValidating: true))]
            ))
    }

    private static func apply(to resource: ConfigResource, _ call: ApiCall, onlyValidating: Bool)
        throws -> [(key: String, value: String?)]
    {
        let changes = try call.object("configs")["configs"].entries().map {
            (key: $0, value: try $1.unlessNull?.value(ofSetting: $0))
        }
        if case .group = resource, !call.settings.masks.isEmpty,
            changes.contains(where: {
                $0.key.hasPrefix("errors.deadletterqueue.") && $0.value != nil
            })
        {
            throw ApiError(
                403,
                "dead letters could carry the fields of strom.api.masked.fields to another topic",
                advice: "Use strom config set --group.")
        }
        try ApiError.failing(with: 400) {
            let checked = try SettingChanges(changes, of: resource, checkedBy: call.client)
            try checked.requireEffect()
            try checked.apply(onlyValidating: onlyValidating)
        }
        return changes
    }
}
