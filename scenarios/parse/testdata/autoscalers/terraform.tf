resource "aws_appautoscaling_target" "ecs_target" {
  max_capacity       = 4
  min_capacity       = 2
  resource_id        = "service/${aws_ecs_cluster.example.name}/${aws_ecs_service.example.name}"
  scalable_dimension = "ecs:service:DesiredCount"
  service_namespace  = "ecs"
}

resource "aws_appautoscaling_policy" "ecs_policy" {
  name               = "lag"
  policy_type        = "TargetTrackingScaling"
  resource_id        = aws_appautoscaling_target.ecs_target.resource_id
  scalable_dimension = aws_appautoscaling_target.ecs_target.scalable_dimension
  service_namespace  = aws_appautoscaling_target.ecs_target.service_namespace

  target_tracking_scaling_policy_configuration {
    target_value       = 5000 # records a task
    scale_in_cooldown  = 300
    scale_out_cooldown = 60

    customized_metric_specification {
      metrics {
        label = "Lag"
        id    = "m1"
        metric_stat {
          metric {
            metric_name = "SumOffsetLag"
            namespace   = "AWS/Kafka"
            dimensions {
              name  = "Consumer Group"
              value = "history"
            }
          }
          stat = "Sum"
        }
        return_data = false
      }
      metrics {
        label = "Running tasks"
        id    = "m2"
        metric_stat {
          metric {
            metric_name = "RunningTaskCount"
            namespace   = "ECS/ContainerInsights"
          }
          stat = "Average"
        }
        return_data = false
      }
      metrics {
        label       = "Backlog per task"
        id          = "e1"
        expression  = "m1 / m2"
        return_data = true
      }
    }
  }
}
