import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.common.TopicPartition;

import java.util.Arrays;
import java.util.Map;
import java.util.Optional;

/** {@code Reassign SERVER TOPIC BROKER...} moves partition 0. The Python client cannot do that. */
final class Reassign {
    public static void main(String[] arguments) throws Exception {
        var replicas = Arrays.stream(arguments).skip(2).map(Integer::valueOf).toList();
        var target = Optional.of(new NewPartitionReassignment(replicas));
        try (var admin = Admin.create(Map.of("bootstrap.servers", arguments[0]))) {
            admin.alterPartitionReassignments(Map.of(new TopicPartition(arguments[1], 0), target))
                    .all()
                    .get();
        }
    }
}
